#include "protocols/apis/conflux/guards/key_holders.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/report.hpp"

namespace muster::conflux {

using boost::asio::awaitable;

namespace {

namespace json = boost::json;

constexpr std::size_t read_bytes_max = std::size_t{64} << 10U;
constexpr std::size_t wrapped_bytes_max = 2'048;
/// The same file can also serve encryption at rest, because the derived keys
/// differ.
constexpr std::string_view purpose = "conflux data keys";

result<sealing::key_ring> read_keys(const std::string& path) {
  const auto about = "conflux.encryption.key-file: " + path + ": ";
  std::ifstream file(path, std::ios::binary);
  std::string text(read_bytes_max, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.eof())
    return fail(errc::invalid_argument,
                about + (file ? "larger than 64 KiB" : "cannot be read"));
  text.resize(static_cast<std::size_t>(file.gcount()));
  auto keys = sealing::parse_key_ring(common::without_byte_order_mark(text));
  if (!keys)
    return fail(errc::invalid_argument, about + keys.error().message);
  return keys;
}

std::string first_error_of(const common::json_value& api_response) {
  constexpr std::size_t bytes_max = 200;
  const auto errors = api_response["errors"].items();
  if (errors.empty())
    return {};
  return ": " + to_utf8(errors[0].text().substr(0, bytes_max));
}

/// The text at `data.<wanted>` of the answer. `invalid_argument`: the engine
/// does not take this key or value.
result<std::string> kms_field(const result<outbound::response>& got,
                              std::string_view wanted) {
  if (!got)
    return fail(errc::unavailable,
                "the KMS is not available: " + got.error().message);
  const auto api_response = common::parse_json(got->body);
  if (got->status != 200)
    return fail(got->status == 400 ? errc::invalid_argument : errc::unavailable,
                "the KMS returned HTTP " + std::to_string(got->status)
                    + (api_response ? first_error_of(**api_response) : ""));
  const auto* found =
      api_response ? (**api_response)["data"].find(wanted) : nullptr;
  if (found == nullptr || !found->is(common::json_kind::text)
      || found->text().empty() || found->text().size() > wrapped_bytes_max)
    return fail(errc::unavailable,
                "the KMS response has no valid " + std::string(wanted));
  return std::string(found->text());
}

awaitable<result<outbound::response>> post_to_kms(const transit_engine& engine,
                                                  std::string_view operation,
                                                  std::string_view key_name,
                                                  std::string_view field,
                                                  std::string_view value) {
  json::object body;
  body[field] = value;
  outbound::request what{.url = engine.where,
                         .method = "POST",
                         .headers = {{"Content-Type", "application/json"}},
                         .body = json::serialize(body)};
  what.url.path.append(operation).append(key_name);
  auto outcome = co_await engine.send(std::move(what));
  // Vault also denies a key name that a user has mistyped.
  const bool may_be_users_fault = outcome && outcome->status == 403
                                  && operation == "/encrypt/"
                                  && *engine.is_token_watched;
  if (!may_be_users_fault)
    outbound::report(engine.remote, outcome);
  co_return outcome;
}

} // namespace

result<key_file> key_file::open(std::string path) {
  auto keys = read_keys(path);
  MUSTER_TRY(keys);
  key_file out;
  out.path_ = std::move(path);
  out.keys_ = std::move(*keys);
  return out;
}

const sealing::key_ring& key_file::keys() {
  auto read = read_keys(path_);
  if (read) {
    keys_ = std::move(*read);
    health_.succeeded();
  } else {
    health_.failed(read.error().message);
    if (!is_broken_)
      spdlog::error("cannot reload the key file; keeping the previous keys: {}",
                    read.error().message);
  }
  is_broken_ = !read;
  return keys_;
}

std::string key_file::newest() {
  return keys().front().name;
}

result<std::string> key_file::wrap(std::string_view name,
                                   std::string_view data_key) {
  const auto key = std::ranges::find(keys(), name, &sealing::named_key::name);
  if (key == keys_.end())
    return fail(errc::invalid_argument,
                "the key file has no key " + std::string(name));
  std::string out;
  sealing::sealing_key(*key, purpose).seal(out, {}, data_key);
  return out;
}

result<std::string> key_file::unwrap(std::string_view name,
                                     std::string_view wrapped) {
  const auto key = std::ranges::find(keys(), name, &sealing::named_key::name);
  if (key == keys_.end())
    return fail(errc::unavailable,
                "this node's key file has no key " + std::string(name));
  std::string out;
  if (!sealing::sealing_key(*key, purpose).open(out, {}, wrapped))
    return fail(errc::unavailable, "the key " + std::string(name)
                                       + " in this node's key file is not the "
                                         "one that encrypted this version");
  return out;
}

awaitable<result<outbound::response>>
transit_engine::send(outbound::request request) const {
  if (auto token = remote.credential(token_setting); !token.empty())
    request.headers.emplace_back("X-Vault-Token", std::move(token));
  auto how = options;
  how.body_bytes_max = read_bytes_max;
  how.body = outbound::body_use::self_delimiting;
  // A Vault standby can redirect to the active server.
  how.redirects = outbound::redirect_policy::safe;
  return outbound::fetch(std::move(request), std::move(how));
}

awaitable<result<std::string>>
transit_engine::wrap(std::string_view name, std::string_view data_key) const {
  const auto encoded = encode(base64::plain, data_key);
  const auto got =
      co_await post_to_kms(*this, "/encrypt/", name, "plaintext", encoded);
  co_return kms_field(got, "ciphertext");
}

awaitable<result<std::string>>
transit_engine::unwrap(std::string_view name, std::string_view wrapped) const {
  const auto got =
      co_await post_to_kms(*this, "/decrypt/", name, "ciphertext", wrapped);
  const auto text = kms_field(got, "plaintext");
  // Whoever reads a version is not at fault.
  if (!text)
    co_return fail(errc::unavailable, text.error().message);
  auto key = decode(base64::plain, text->substr(0, text->find('=')));
  if (!key || key->size() != data_key_bytes)
    co_return fail(errc::unavailable,
                   "the KMS response does not contain a valid data key");
  co_return std::move(*key);
}

awaitable<result<std::string>> aws_keys::wrap(std::string_view key_id,
                                              std::string_view data_key,
                                              aws::key_chooser chooser) const {
  const auto output = co_await client->encrypt(key_id, data_key, chooser);
  MUSTER_CO_TRY(output);
  co_return output->key_arn + ':' + encode(base64::url, output->bytes);
}

awaitable<result<std::string>>
aws_keys::unwrap(std::string_view wrapped) const {
  const auto ciphertext =
      decode(base64::url, wrapped.substr(wrapped.rfind(':') + 1));
  if (!ciphertext)
    co_return fail(errc::data_loss,
                   "the encrypted version has no valid data key");
  auto key = co_await client->decrypt(*ciphertext);
  if (key && key->size() != data_key_bytes)
    co_return fail(errc::unavailable,
                   "the AWS KMS response does not contain a valid data key");
  co_return key;
}

} // namespace muster::conflux
