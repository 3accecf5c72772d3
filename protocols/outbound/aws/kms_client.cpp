#include "protocols/outbound/aws/kms_client.hpp"

#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <system_error>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/json_text.hpp"
#include "protocols/outbound/aws/signature.hpp"
#include "protocols/outbound/blocking.hpp"
#include "protocols/outbound/client.hpp"

namespace muster::aws {

using boost::asio::awaitable;

namespace {

constexpr std::size_t credentials_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t response_bytes_max = std::size_t{64} << 10U;

std::string process_variable(const char* name) {
  const char* value = secure_getenv(name);
  return value != nullptr ? value : "";
}

result<credentials> read_credentials(const kms_configuration& configuration) {
  const auto about =
      "the AWS credentials file " + configuration.credentials_file + ": ";
  std::ifstream file(configuration.credentials_file, std::ios::binary);
  if (!file)
    return fail(errc::invalid_argument,
                about + std::generic_category().message(errno)
                    + "; set kms.aws.credentials-file, or AWS_ACCESS_KEY_ID "
                      "and AWS_SECRET_ACCESS_KEY");
  std::string text(credentials_bytes_max, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.eof())
    return fail(errc::invalid_argument,
                about + (file ? "larger than 1 MiB" : "cannot be read"));
  text.resize(static_cast<std::size_t>(file.gcount()));
  auto parsed = parse_credentials(text, configuration.profile);
  if (!parsed)
    return fail(errc::invalid_argument, about + parsed.error().message);
  return parsed;
}

std::string json_field(std::string_view name, std::string_view value) {
  std::string out;
  append_json_string(out, name);
  out += ':';
  append_json_string(out, value);
  return out;
}

} // namespace

kms_client::kms_client(kms_configuration configuration, kms_use use)
    : configuration_(std::move(configuration)), use_(std::move(use)),
      remote_(external::description{.title = use_.title}),
      credentials_(configuration_.from_environment) {
  remote_.watch_files({configuration_.credentials_file});
}

result<std::unique_ptr<kms_client>>
kms_client::open(const kms_settings& settings, kms_use use) {
  auto configuration = configure_kms(settings, &process_variable);
  MUSTER_TRY(configuration);
  use.options.body_bytes_max = response_bytes_max;
  use.options.body = outbound::body_use::self_delimiting;
  // KMS never redirects, and a request holds a session token or a data key.
  use.options.redirects = outbound::redirect_policy::never;
  if (configuration->endpoint.is_secure) {
    auto cas = outbound::trust_store::read(
        settings.ca.empty() && !configuration->ca.empty() ? "AWS_CA_BUNDLE"
                                                          : "kms.aws.ca",
        configuration->ca);
    if (!cas)
      return fail(errc::invalid_argument, cas.error().message);
    use.options.tls.trusted = std::move(*cas);
  }
  std::unique_ptr<kms_client> client(
      new kms_client(std::move(*configuration), std::move(use)));
  if (!client->configuration_.credentials_file.empty()) {
    auto first = read_credentials(client->configuration_);
    MUSTER_TRY(first);
    client->credentials_ = std::move(*first);
  }
  return client;
}

credentials kms_client::current_credentials() {
  const auto revision = remote_.revision();
  const bool is_stale = std::exchange(file_revision_, revision) != revision
                        || has_failed_ || !file_error_.empty();
  has_failed_ = false;
  if (is_stale && !configuration_.credentials_file.empty()) {
    auto fresh = read_credentials(configuration_);
    file_error_ = fresh ? std::string() : fresh.error().message;
    if (fresh)
      credentials_ = std::move(*fresh);
  }
  return credentials_;
}

kms_client::signed_call kms_client::prepare(std::string_view operation,
                                            const std::string& fields) {
  signed_call call{
      {.url = configuration_.endpoint,
       .method = "POST",
       .headers = {{"Content-Type", "application/x-amz-json-1.1"},
                   {"X-Amz-Target", "TrentService." + std::string(operation)}},
       .body = '{' + fields + "\"EncryptionContext\":{"
               + json_field("muster", use_.purpose) + "}}"},
      current_credentials()};
  sign(call.request, call.signer, configuration_.region, "kms",
       system_clock().wall());
  return call;
}

result<kms_output> kms_client::finish(const signed_call& call,
                                      const result<outbound::response>& outcome,
                                      const std::string& field,
                                      key_chooser chooser) {
  if (!outcome && outcome.error().code == errc::cancelled)
    return fail(errc::unavailable, "the node is stopping");
  auto output = outcome ? read_kms_response(*outcome, field, call.signer)
                        : fail(errc::unavailable, outcome.error().message);
  if (output) {
    // The node would not start again with that file.
    if (file_error_.empty())
      remote_.succeeded();
    else
      remote_.failed(file_error_ + ". The previous credentials still work");
    return output;
  }
  auto& cause = output.error();
  // AWS does not explain this error.
  if (cause.code == errc::data_loss)
    cause.message += "; the key must have been wrapped in this region, with "
                     "the encryption context muster="
                     + use_.purpose;
  if (cause.code != errc::invalid_argument || chooser != key_chooser::user) {
    has_failed_ = true;
    remote_.failed(file_error_.empty()
                       ? cause.message
                       : file_error_ + ". With the previous credentials, "
                             + cause.message);
  }
  return fail(cause.code == errc::invalid_argument ? cause.code
                                                   : errc::unavailable,
              "cannot use AWS KMS: " + cause.message);
}

awaitable<result<kms_output>> kms_client::encrypt(std::string_view key_id,
                                                  std::string_view plain_text,
                                                  key_chooser chooser) {
  const auto call = prepare(
      "Encrypt",
      json_field("KeyId", key_id) + ','
          + json_field("Plaintext", encode(base64::plain, plain_text)) + ',');
  const auto outcome = co_await outbound::fetch(call.request, use_.options);
  co_return finish(call, outcome, "CiphertextBlob", chooser);
}

kms_client::signed_call
kms_client::prepare_decrypt(std::string_view ciphertext) {
  return prepare("Decrypt",
                 json_field("CiphertextBlob", encode(base64::plain, ciphertext))
                     + ',');
}

result<std::string>
kms_client::finish_decrypt(const signed_call& call,
                           const result<outbound::response>& outcome) {
  // Whoever needs stored data is not at fault for its key.
  auto output = finish(call, outcome, "Plaintext", key_chooser::administrator);
  if (!output)
    return fail(errc::unavailable, output.error().message);
  return std::move(output->bytes);
}

awaitable<result<std::string>>
kms_client::decrypt(std::string_view ciphertext) {
  const auto call = prepare_decrypt(ciphertext);
  const auto outcome = co_await outbound::fetch(call.request, use_.options);
  co_return finish_decrypt(call, outcome);
}

result<std::string> kms_client::decrypt_blocking(std::string_view ciphertext) {
  const auto call = prepare_decrypt(ciphertext);
  return finish_decrypt(call,
                        outbound::fetch_blocking(call.request, use_.options));
}

} // namespace muster::aws
