// The pure parts of the client of AWS KMS. Nothing here opens a connection.
#include <doctest/doctest.h>

#include <chrono>
#include <map>
#include <string>

#include "protocols/outbound/aws/configuration.hpp"
#include "protocols/outbound/aws/credentials.hpp"
#include "protocols/outbound/aws/kms_response.hpp"
#include "protocols/outbound/aws/signature.hpp"
#include "protocols/outbound/urls.hpp"

using namespace muster;
using namespace muster::aws;
using namespace std::chrono_literals;

namespace {

/// Signs with the key, time and scope of AWS's Signature Version 4 test suite.
std::string suite_authorization(outbound::request request,
                                const std::string& session_token = {}) {
  request.url.host = "example.amazonaws.com";
  sign(request,
       {"AKIDEXAMPLE",
        {"wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"},
        {session_token}},
       "us-east-1", "service",
       std::chrono::sys_days(2015y / 8 / 30) + 12h + 36min);
  return *outbound::find_header(request.headers, "Authorization");
}

std::string published(const std::string& headers,
                      const std::string& signature) {
  return "AWS4-HMAC-SHA256 "
         "Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, "
         "SignedHeaders="
         + headers + ", Signature=" + signature;
}

std::string shown(const credentials& found) {
  return found.access_key_id + '|' + found.secret_access_key.text + '|'
         + found.session_token.text;
}

std::string profile_in(std::string_view text,
                       std::string_view profile = "default") {
  const auto found = parse_credentials(text, profile);
  return found ? shown(*found) : found.error().message;
}

using variables = std::map<std::string, std::string>;

result<kms_configuration> configured(const kms_settings& settings,
                                     variables environment) {
  return configure_kms(
      settings, [&environment](const char* name) { return environment[name]; });
}

std::string endpoint_with(const kms_settings& settings,
                          const variables& environment) {
  const auto found = configured(settings, environment);
  return found ? outbound::to_string(found->endpoint) : found.error().message;
}

std::string credentials_with(kms_settings settings,
                             const variables& environment) {
  settings.region = "eu-west-1";
  const auto found = configured(settings, environment);
  if (!found)
    return found.error().message;
  return found->credentials_file.empty()
             ? shown(found->from_environment)
             : found->credentials_file + ' ' + found->profile;
}

result<kms_output> output_of(unsigned status, const std::string& body) {
  return read_kms_response({.status = status, .body = body}, "Plaintext",
                           {"ID", {"the-secret"}, {"the-token"}});
}

error error_of(unsigned status, const std::string& body) {
  return output_of(status, body).error_or(error{});
}

} // namespace

TEST_CASE("signatures match AWS's published examples") {
  // get-vanilla
  CHECK(suite_authorization({})
        == published("host;x-amz-date", "5fa00fa31553b73ebf1942676e86291e"
                                        "8372ff2a2260956d9b8aae1d763fbf31"));
  // post-vanilla
  CHECK(suite_authorization({.url = {}, .method = "POST"})
        == published("host;x-amz-date", "5da7c1a2acd57cee7505fc6676e4e544"
                                        "621c30862966e37dddb68e92efbe5d6b"));
  // post-header-value-case
  CHECK(
      suite_authorization(
          {.url = {}, .method = "POST", .headers = {{"My-Header1", "VALUE1"}}})
      == published("host;my-header1;x-amz-date",
                   "cdbc9802e29d2942e5e10b5bccfdd67c"
                   "5f22c7c4e8ae67b53629efa58b974b7d"));
  // post-x-www-form-urlencoded
  CHECK(suite_authorization(
            {.url = {},
             .method = "POST",
             .headers = {{"Content-Type", "application/x-www-form-urlencoded"},
                         {"Content-Length", "13"},
                         {"x-amz-content-sha256",
                          "9095672bbd1f56dfc5b65f3e153adc87"
                          "31a4a654192329106275f4c7b24d0b6e"}},
             .body = "Param1=value1"})
        == published(
            "content-length;content-type;host;x-amz-content-sha256;x-amz-date",
            "d3875051da38690788ef43de4db0d8f2"
            "80229d82040bfac253562e56c3f20e0b"));
  // post-sts-header-before
  CHECK(suite_authorization(
            {.url = {}, .method = "POST"},
            "AQoDYXdzEPT//////////wEXAMPLEtc764bNrC9SAPBSM22wDOk4x4HIZ8j4FZTwdQ"
            "WLWsKWHGBuFqwAeMicRXmxfpSPfIeoIYRqTflfKD8YUuwthAx7mSEI/qkPpKPi/kMc"
            "GdQrmGdeehM4IC1NtBmUpp2wUE8phUZampKsburEDy0KPkyQDYwT7WZ0wq5VSXDvp7"
            "5YU9HFvlRd8Tx6q6fE8YQcHNVXAkiY9q6d+xo0rKwT38xVqr7ZD0u0iPPkUL64lIZb"
            "qBAz+scqKmlzm8FDrypNC9Yjc8fPOLn9FX9KSYvKTr4rvx3iSIlTJabIQwj2ICCR/o"
            "LxBA==")
        == published("host;x-amz-date;x-amz-security-token",
                     "85d96828115b5dc0cfc3bd16ad9e210d"
                     "d772bbebba041836c64533a82be05ead"));
}

TEST_CASE("a credentials file is read as people save it") {
  const std::string text = "\xEF\xBB\xBF[default] # mine\r\n"
                           "aws_access_key_id = ID ; since May\r\n"
                           "#aws_access_key_id = OLD\r\n"
                           "aws_secret_access_key=//a+b\r\n"
                           "a line of another tool\r\n"
                           "\r\n"
                           "[ profile prod ]\n"
                           "  AWS_ACCESS_KEY_ID = \"ID2\"\n"
                           "\taws_secret_access_key: 'c'\n"
                           "  aws_session_token = t==\n"
                           "[legacy]\raws_access_key_id=ID3\r"
                           "aws_secret_access_key=d\raws_security_token=u";
  CHECK(profile_in(text) == "ID|//a+b|");
  CHECK(profile_in(text, "prod") == "ID2|c|t==");
  CHECK(profile_in(text, "legacy") == "ID3|d|u");
  CHECK(profile_in(text, "Prod") == "has no profile [Prod]");
}

TEST_CASE("an unusable profile is refused with its cause") {
  const std::string start = "[default]\naws_access_key_id=ID\n";
  CHECK(profile_in(start)
        == "profile [default]: the secret access key is missing");
  CHECK(profile_in(start + "aws_secret_access_key=a b").contains("spaces"));
  CHECK(profile_in(start + "aws_secret_access_key=a\nrole_arn=arn:aws:iam::1")
            .contains("role_arn is not supported"));
  CHECK(profile_in({"[\0d\0", 4}).contains("save it as UTF-8"));
  CHECK(profile_in("[") == "has no profile [default]");
}

TEST_CASE("the endpoint comes from a setting, a variable or the region") {
  kms_settings settings;
  CHECK(endpoint_with(settings, {}).contains("set kms.aws.region"));
  variables environment{{"AWS_DEFAULT_REGION", "cn-north-1"}};
  CHECK(endpoint_with(settings, environment)
        == "https://kms.cn-north-1.amazonaws.com.cn/");
  for (const auto* wrong : {"s3", "eu-west-1a", "EU-WEST-1", "a.example/-1"}) {
    environment["AWS_REGION"] = wrong;
    CHECK(endpoint_with(settings, environment).starts_with("AWS_REGION: "));
  }
  settings.region = "eu-west-1";
  CHECK(endpoint_with(settings, environment)
        == "https://kms.eu-west-1.amazonaws.com/");
  environment["AWS_ENDPOINT_URL"] = "http://kms.example";
  CHECK(endpoint_with(settings, environment)
        == "AWS_ENDPOINT_URL: a KMS on another host must use https://");
  environment["AWS_ENDPOINT_URL_KMS"] = "http://127.0.0.1:1";
  CHECK(endpoint_with(settings, environment) == "http://127.0.0.1:1/");
  settings.url = "http://127.0.0.1:2/kms";
  CHECK(endpoint_with(settings, environment).starts_with("kms.aws.url: "));
}

TEST_CASE("credentials come from a setting, the environment or AWS's file") {
  kms_settings settings;
  variables environment{{"HOME", "/h"}};
  CHECK(credentials_with(settings, environment)
        == "/h/.aws/credentials default");
  environment["AWS_SHARED_CREDENTIALS_FILE"] = "~/keys";
  environment["AWS_PROFILE"] = "prod";
  CHECK(credentials_with(settings, environment) == "/h/keys prod");
  environment["AWS_ACCESS_KEY_ID"] = "ID";
  CHECK(credentials_with(settings, environment)
            .ends_with("the secret access key is missing"));
  environment["AWS_SECRET_ACCESS_KEY"] = "a";
  environment["AWS_SESSION_TOKEN"] = "t";
  CHECK(credentials_with(settings, environment) == "ID|a|t");
  settings.profile = "own";
  CHECK(credentials_with(settings, environment) == "/h/keys own");
  settings.profile.clear();
  settings.credentials_file = "/own";
  CHECK(credentials_with(settings, environment) == "/own prod");
}

TEST_CASE("a refused key differs from a failing service") {
  const auto code_of = [](const std::string& type) {
    return error_of(400, R"({"__type":")" + type + "\"}").code;
  };
  CHECK(code_of("NotFoundException") == errc::invalid_argument);
  CHECK(code_of("com.amazon#DisabledException") == errc::invalid_argument);
  for (const auto* type : {"ExpiredTokenException", "ThrottlingException",
                           "UnrecognizedClientException", ""})
    CHECK(code_of(type) == errc::unavailable);
  CHECK(error_of(502, "<html>")
        == error{errc::unavailable, "it returned HTTP 502"});
}

TEST_CASE("an error never repeats the session token") {
  CHECK(error_of(400, R"({"__type":"A","message":"Wrong.\n\nthe request"})")
            .message
        == "it returned HTTP 400: A: Wrong.");
  CHECK(error_of(400, R"({"__type":"A","Message":"Got the-token."})").message
        == "it returned HTTP 400: A: Got ");
}

TEST_CASE("a response needs its bytes and its key") {
  const auto output =
      output_of(200, R"({"KeyId":"arn:a:key/1","Plaintext":"YQ=="})").value();
  CHECK(output.key_arn == "arn:a:key/1");
  CHECK(output.bytes == "a");
  for (const auto* body : {"", "[]", R"({"Plaintext":"YQ=="})",
                           R"({"KeyId":"k","Plaintext":"?"})"})
    CHECK(error_of(200, body).code == errc::unavailable);
}
