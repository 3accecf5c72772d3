#include "tools/client/snapshot.hpp"

#include <climits>
#include <sstream>

#include <openssl/evp.h>
#include <openssl/rand.h>

#include "tools/client/files.hpp"

namespace muster::sdk {

namespace {

constexpr std::string_view snapshot_head = "muster-snapshot 1\n";
constexpr std::size_t nonce_bytes = 12;
constexpr std::size_t tag_bytes = 16;

unsigned char* bytes_of(std::string& text) {
  return static_cast<unsigned char*>(static_cast<void*>(text.data()));
}

std::string with_length(const std::string& field) {
  return std::to_string(field.size()) + ':' + field;
}

std::string take_field(std::istream& from) {
  std::size_t size = 0;
  from >> size;
  from.ignore();
  std::string out(size, '\0');
  from.read(out.data(), static_cast<std::streamsize>(size));
  return out;
}

std::string owner_of(const options& chosen) {
  auto out = chosen.api == protocol::conflux
                 ? "conflux" + with_length(chosen.tenant)
                       + with_length(chosen.app) + with_length(chosen.env)
                 : "nacos" + with_length(chosen.namespace_id)
                       + with_length(chosen.group);
  for (const auto& [label, value] : chosen.labels)
    out += with_length(label) + with_length(value);
  return out;
}

/// Works in place. Encrypting sets `tag`, and decrypting verifies it.
bool run_cipher(const options& chosen, bool encrypts, std::string nonce,
                std::string& text, std::string& tag) {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> owned(
      EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  auto* cipher = owned.get();
  auto key = chosen.snapshot_key;
  auto owner = owner_of(chosen);
  const auto move_tag = [&](int direction) {
    return EVP_CIPHER_CTX_ctrl(cipher, direction, tag_bytes, tag.data()) == 1;
  };
  int size = 0;
  return cipher != nullptr && text.size() < INT_MAX
         && EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nullptr, bytes_of(key),
                              bytes_of(nonce), encrypts ? 1 : 0)
                == 1
         && EVP_CipherUpdate(cipher, nullptr, &size, bytes_of(owner),
                             static_cast<int>(owner.size()))
                == 1
         && EVP_CipherUpdate(cipher, bytes_of(text), &size, bytes_of(text),
                             static_cast<int>(text.size()))
                == 1
         && (encrypts || move_tag(EVP_CTRL_GCM_SET_TAG))
         && EVP_CipherFinal_ex(cipher, bytes_of(text), &size) == 1
         && (!encrypts || move_tag(EVP_CTRL_GCM_GET_TAG));
}

} // namespace

void save_snapshot(const options& chosen, const config_set& configs) {
  std::string text;
  // An empty version means that the config does not exist.
  for (const auto& [name, one] : configs)
    text += with_length(name) + with_length(one ? one->version : "")
            + with_length(one ? one->content : "");
  std::string nonce(nonce_bytes, '\0');
  std::string tag(tag_bytes, '\0');
  if (RAND_bytes(bytes_of(nonce), nonce_bytes) != 1
      || !run_cipher(chosen, true, nonce, text, tag))
    throw std::runtime_error("OpenSSL cannot encrypt the snapshot");
  replace_file(chosen.snapshot_path,
               std::string(snapshot_head) + nonce + text + tag);
}

std::optional<config_set> load_snapshot(const options& chosen) {
  constexpr auto text_at = snapshot_head.size() + nonce_bytes;
  const auto file = read_whole_file(chosen.snapshot_path);
  if (!file)
    return std::nullopt;
  if (!file->starts_with(snapshot_head) || file->size() < text_at + tag_bytes)
    throw std::runtime_error(chosen.snapshot_path + " is not a snapshot");
  auto text = file->substr(text_at, file->size() - text_at - tag_bytes);
  auto tag = file->substr(file->size() - tag_bytes);
  if (!run_cipher(chosen, false,
                  file->substr(snapshot_head.size(), nonce_bytes), text, tag))
    throw std::runtime_error(
        chosen.snapshot_path
        + " is damaged, or has another key, application or labels");
  config_set out;
  for (std::istringstream fields(text); fields.peek() != EOF;) {
    auto& one = out[take_field(fields)];
    auto version = take_field(fields);
    auto content = take_field(fields);
    if (!version.empty())
      one = config{std::move(content), std::move(version)};
  }
  return out;
}

} // namespace muster::sdk
