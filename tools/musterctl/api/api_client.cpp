#include "tools/musterctl/api/api_client.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/json.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/backup/backup_client.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl {

namespace {

/// Long enough for an import.
constexpr milliseconds api_call_timeout{900'000};

bool is_visible(char c) {
  return c > ' ' && c < 127;
}

bool is_control(char c) {
  return (static_cast<unsigned char>(c) < ' ' && c != '\t') || c == 127;
}

/// Without a context path, some Nacos paths also start with `/v1`.
bool is_consuls(std::string_view target) {
  constexpr std::array of_nacos{"/v1/auth/", "/v1/cmdb/", "/v1/console/",
                                "/v1/core/", "/v1/cs/",   "/v1/ns/"};
  return target.starts_with("/v1/")
         && std::ranges::none_of(of_nacos, [target](const char* path) {
              return target.starts_with(path);
            });
}

/// The first `=` or `@` ends the name.
result<parameters::value_type> field_in(const std::string& text) {
  const auto at = text.find_first_of("=@");
  if (at == 0 || at == std::string::npos)
    return fail(errc::invalid_argument,
                "invalid -d: expected NAME=VALUE or NAME@FILE");
  const auto rest = text.substr(at + 1);
  auto value = text[at] == '@' ? read_file(rest) : rest;
  MUSTER_TRY(value);
  return parameters::value_type{text.substr(0, at), std::move(*value)};
}

result<parameters::value_type> header_in(std::string_view text) {
  const auto colon = text.find(':');
  if (colon == 0 || colon == std::string_view::npos
      || !std::ranges::all_of(text.substr(0, colon), is_visible)
      || std::ranges::any_of(text, is_control))
    return fail(errc::invalid_argument,
                "invalid -H: expected 'Name: value' in one line");
  // The server ignores whitespace around a header value.
  return parameters::value_type{text.substr(0, colon), text.substr(colon + 1)};
}

result<node_request> request_of(const api_request& wanted) {
  if (!wanted.target.starts_with('/')
      || !std::ranges::all_of(wanted.target, is_visible))
    return fail(
        errc::invalid_argument,
        "invalid target: expected a percent-encoded path that starts with /");
  auto body =
      wanted.body_file.empty() ? wanted.body : read_file(wanted.body_file);
  MUSTER_TRY(body);
  node_request out{.method = wanted.method,
                   .path = wanted.target,
                   .bytes = std::move(*body),
                   .at_most = api_call_timeout,
                   .response_bytes_max = file_bytes_max};
  for (const auto& text : wanted.fields) {
    auto field = field_in(text);
    MUSTER_TRY(field);
    out.form.push_back(std::move(*field));
  }
  // These come first, so that -H overrides them.
  if (wanted.target.starts_with("/muster/v1/")) {
    auto tokens = product_tokens();
    MUSTER_TRY(tokens);
    out.headers = std::move(*tokens);
  }
  for (const auto& text : wanted.headers) {
    auto header = header_in(text);
    MUSTER_TRY(header);
    out.headers.push_back(std::move(*header));
  }
  return out;
}

/// Whether a request to Apollo's Open API goes without the user's login.
bool relies_on_apollo_token(const node_client& node,
                            const node_request& request) {
  return request.path.starts_with("/openapi/")
         && (node.login().token.empty()
             || std::ranges::any_of(request.headers, [](const auto& header) {
                  return boost::iequals(header.first, "Authorization");
                }));
}

/// Some rejections come with status 200.
result<void> check_answer(const api_request& wanted, const std::string& body) {
  const std::string_view target = wanted.target;
  const bool reads = wanted.method == "GET";
  const auto said_no =
      fail(errc::failed_precondition, "the response was 'false'");
  if (!reads && (body == "false" || body == "false\n"))
    return said_no;
  // These routes return user content, which may look like an error envelope.
  if (is_consuls(target)
      || (reads
          && target.substr(0, target.find('?')).ends_with("/v1/cs/configs")))
    return {};
  const auto envelope = object_in(body);
  if (!envelope || !envelope->contains("code")
      || !envelope->contains("message"))
    return {};
  // The v1 envelopes use code 200 for success.
  if (const auto code = number_at(*envelope, "code", -1);
      code != 0 && code != 200)
    return fail(errc::failed_precondition, "code " + std::to_string(code) + ": "
                                               + refusal_in(200, body).message);
  if (!reads && value_at(*envelope, "data") == false)
    return said_no;
  return {};
}

} // namespace

result<std::string> ask_api(const api_request& request) {
  const auto sent = request_of(request);
  MUSTER_TRY(sent);
  // The Consul API would treat an account token as an ACL token and reject it.
  const auto node = is_consuls(request.target)
                        ? node_client::without_login(request.at)
                        : node_client::of_user(request.at);
  MUSTER_TRY(node);
  const auto body = node->ask(*sent);
  if (!body && body.error().code == errc::unauthenticated
      && relies_on_apollo_token(*node, *sent))
    return fail(errc::unauthenticated,
                node->name()
                    + " requires a valid Apollo token; pass apollo.admin-token "
                      "or a consumer's token with -H 'Authorization: TOKEN'. "
                      "If the node has accounts, you can log in instead");
  MUSTER_TRY(body);
  if (const auto done = check_answer(request, *body); !done)
    return fail(done.error().code, node->name() + " rejected the request: "
                                       + done.error().message);
  return for_output(*body);
}

} // namespace muster::ctl
