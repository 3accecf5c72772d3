#include "tests/apis/sample_keys/module.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <stop_token>
#include <string_view>
#include <system_error>
#include <utility>

#include <openssl/err.h>
#include <openssl/evp.h>

#include "actors/support/crypto/primitives.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::sample_keys {
namespace {

enum class direction : std::uint8_t { wrap, unwrap };

/// AES key wrap, as in `openssl enc -id-aes256-wrap`. It adds 8 bytes.
result<std::string> aes_key_wrap(direction way, std::string_view key,
                                 std::string_view input) {
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> cipher(
      EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  std::string output(input.size() + 8, '\0');
  auto* const to = reinterpret_cast<unsigned char*>(output.data());
  int size = 0;
  if (!cipher
      || !EVP_CipherInit_ex2(cipher.get(), EVP_aes_256_wrap(),
                             crypto::bytes_of(key), nullptr,
                             way == direction::wrap ? 1 : 0, nullptr)
      || !EVP_CipherUpdate(cipher.get(), to, &size, crypto::bytes_of(input),
                           static_cast<int>(input.size()))) {
    ERR_clear_error();
    return fail(errc::data_loss, "the key does not match the data");
  }
  output.resize(static_cast<std::size_t>(size));
  return output;
}

class directory_service final : public sealing::key_service {
public:
  explicit directory_service(std::filesystem::path directory)
      : directory_(std::move(directory)) {}

  result<std::string> wrap(std::string_view key_name, std::string_view data_key,
                           const std::stop_token& /*stop*/) override {
    const auto key = read_key(key_name);
    MUSTER_TRY(key);
    return aes_key_wrap(direction::wrap, *key, data_key);
  }

  result<std::string> unwrap(std::string_view key_name,
                             std::string_view wrapped,
                             const std::stop_token& /*stop*/) override {
    const auto key = read_key(key_name);
    MUSTER_TRY(key);
    return aes_key_wrap(direction::unwrap, *key, wrapped);
  }

private:
  result<std::string> read_key(std::string_view name) const {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory_, ignored))
      return fail(errc::unavailable, "the key directory is missing");
    std::string key(32, '\0');
    std::ifstream file(directory_ / name, std::ios::binary);
    if (!file.read(key.data(), static_cast<std::streamsize>(key.size())))
      return fail(errc::invalid_argument,
                  "there is no key " + std::string(name));
    return key;
  }

  const std::filesystem::path directory_;
};

class keys_module final : public frontend::api_module {
public:
  std::shared_ptr<sealing::key_service>
  make_key_service(const keys::setting_groups& all) const override {
    const auto& own = all.of<api_settings>();
    return std::make_shared<directory_service>(own.directory);
  }
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<keys_module>();
}

} // namespace muster::sample_keys
