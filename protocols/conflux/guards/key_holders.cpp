#include "protocols/conflux/guards/key_holders.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/common/formats/syntax.hpp"
#include "protocols/common/text/json.hpp"
#include "protocols/http_client/fetch.hpp"

namespace muster::conflux {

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

std::string first_error_of(const common::json_value& answer) {
  constexpr std::size_t bytes_max = 200;
  const auto* errors = answer.find("errors");
  if (errors == nullptr || errors->items().empty())
    return {};
  return ": " + to_utf8(errors->items()[0].text().substr(0, bytes_max));
}

/// Returns the string at `data.<wanted>` in the response. `invalid_argument`
/// means that the engine rejected the key or value.
result<std::string> ask(const transit_engine& engine, const std::string& path,
                        const json::object& body, std::string_view wanted,
                        milliseconds at_most) {
  http_client::request what{.host = engine.where.host,
                            .port = engine.where.port,
                            .method = "POST",
                            .target = engine.where.path + path,
                            .headers = {{"Content-Type", "application/json"}},
                            .body = json::serialize(body),
                            .trusted = engine.trusted};
  if (!engine.token.empty())
    what.headers.emplace_back("X-Vault-Token", engine.token);
  const auto got =
      http_client::fetch(what, {at_most, read_bytes_max}, engine.stop);
  if (!got)
    return fail(errc::unavailable,
                "the KMS is not available: " + got.error().message);
  const auto answer = common::parse_json(got->body);
  if (got->status != 200)
    return fail(got->status == 400 ? errc::invalid_argument : errc::unavailable,
                "the KMS returned HTTP " + std::to_string(got->status)
                    + (answer ? first_error_of(**answer) : ""));
  const auto* data = answer ? (*answer)->find("data") : nullptr;
  const auto* found = data ? data->find(wanted) : nullptr;
  if (found == nullptr || !found->is(common::json_kind::text)
      || found->text().empty() || found->text().size() > wrapped_bytes_max)
    return fail(errc::unavailable,
                "the KMS response has no valid " + std::string(wanted));
  return std::string(found->text());
}

} // namespace

result<key_file> key_file::open(std::string path) {
  auto keys = read_keys(path);
  if (!keys)
    return std::unexpected(keys.error());
  key_file out;
  out.path_ = std::move(path);
  out.keys_ = std::move(*keys);
  return out;
}

const sealing::key_ring& key_file::keys() {
  auto read = read_keys(path_);
  if (read)
    keys_ = std::move(*read);
  else if (!is_broken_)
    spdlog::error("cannot reload the key file; keeping the previous keys: {}",
                  read.error().message);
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

result<std::string> transit_engine::wrap(std::string_view name,
                                         std::string_view data_key,
                                         milliseconds at_most) const {
  return ask(*this, "/encrypt/" + std::string(name),
             {{"plaintext", encode(base64::plain, data_key)}}, "ciphertext",
             at_most);
}

result<std::string> transit_engine::unwrap(std::string_view name,
                                           std::string_view wrapped,
                                           milliseconds at_most) const {
  const auto text = ask(*this, "/decrypt/" + std::string(name),
                        {{"ciphertext", wrapped}}, "plaintext", at_most);
  // The reader of a version is not at fault, so this is never a client error.
  if (!text)
    return fail(errc::unavailable, text.error().message);
  auto key = decode(base64::plain, text->substr(0, text->find('=')));
  if (!key || key->size() != data_key_bytes)
    return fail(errc::unavailable,
                "the KMS response does not contain a valid data key");
  return std::move(*key);
}

} // namespace muster::conflux
