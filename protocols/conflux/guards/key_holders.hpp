#pragma once

#include <cstddef>
#include <stop_token>
#include <string>
#include <string_view>

#include "actors/accounts/oidc/url.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/sealing/keys.hpp"
#include "protocols/http_client/trust_store.hpp"

/// The holders of the keys that wrap data keys. All calls block.
namespace muster::conflux {

inline constexpr std::size_t data_key_bytes = 32;

/// A key file in the format used for encryption at rest. It is read on each
/// use, so a new key needs no restart. Only one thread may use it at a time.
class key_file {
public:
  static result<key_file> open(std::string path);

  /// The name of the key in the first line.
  std::string newest();
  result<std::string> wrap(std::string_view name, std::string_view data_key);
  result<std::string> unwrap(std::string_view name, std::string_view wrapped);

private:
  /// While the file is missing or invalid, the previous keys stay in use.
  const sealing::key_ring& keys();

  std::string path_;
  sealing::key_ring keys_;
  bool is_broken_ = false;
};

/// A client for Vault's transit engine. `name` must be one path segment. It can
/// be used on any thread.
struct transit_engine {
  oidc::url where;
  std::string token;
  http_client::trust_store_ptr trusted;
  std::stop_token stop;

  result<std::string> wrap(std::string_view name, std::string_view data_key,
                           milliseconds at_most) const;
  result<std::string> unwrap(std::string_view name, std::string_view wrapped,
                             milliseconds at_most) const;
};

} // namespace muster::conflux
