#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/external/remote_system.hpp"
#include "actors/support/sealing/keys.hpp"
#include "protocols/outbound/aws/kms_client.hpp"
#include "protocols/outbound/message.hpp"

/// Key encryption key (KEK) providers for the envelope encryption of configs.
namespace muster::conflux {

inline constexpr std::size_t data_key_bytes = 32;
inline constexpr const char* token_setting = "conflux.kms.token";

/// A key file like that of encryption at rest. It is read for each use, so a
/// new key needs no restart. Blocks; one thread at a time.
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
  external::remote_system health_{
      {.title = "Conflux's key file, which it needs in order to restart"}};
};

/// Vault's transit engine. `name` is one segment of a path. Arguments must live
/// until the call has ended. Immutable; any thread.
struct transit_engine {
  http_url where;
  external::remote_system remote;
  outbound::call_options options;
  /// Whether `keep_token_valid` can tell when the current token stops working.
  std::shared_ptr<std::atomic<bool>> is_token_watched =
      std::make_shared<std::atomic<bool>>(false);

  /// Adds the current token.
  boost::asio::awaitable<result<outbound::response>>
  send(outbound::request request) const;
  boost::asio::awaitable<result<std::string>>
  wrap(std::string_view name, std::string_view data_key) const;
  boost::asio::awaitable<result<std::string>>
  unwrap(std::string_view name, std::string_view wrapped) const;
};

/// AWS KMS. A wrapped key is the ARN of the key that was used, a colon, and the
/// ciphertext in Base64. The rules of `aws::kms_client` apply.
struct aws_keys {
  std::unique_ptr<aws::kms_client> client;

  boost::asio::awaitable<result<std::string>>
  wrap(std::string_view key_id, std::string_view data_key,
       aws::key_chooser chooser) const;
  boost::asio::awaitable<result<std::string>>
  unwrap(std::string_view wrapped) const;
};

} // namespace muster::conflux
