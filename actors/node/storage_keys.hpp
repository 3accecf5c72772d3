#pragma once

#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "actors/core/base/result.hpp"
#include "actors/support/sealing/keys.hpp"
#include "protocols/outbound/aws/settings.hpp"

namespace muster {

namespace aws {
class kms_client;
} // namespace aws

/// The key file of encryption at rest, whose keys AWS KMS may have wrapped.
///
/// A running node needs no KMS, but its next start does. Once a wrapped key has
/// been seen, a thread therefore reads the file regularly, so that the status
/// warns before a restart fails. One thread at a time may call it.
class storage_keys {
public:
  storage_keys(std::string path, aws::kms_settings kms);
  ~storage_keys();

  /// Blocks. Fails with `unavailable` if AWS KMS does not unwrap a key, and
  /// otherwise with `invalid_argument`. The message names the file and the
  /// line.
  result<sealing::key_ring> read();

private:
  result<std::string> unwrap(std::string_view ciphertext);
  void keep_checking(const std::stop_token& stop);

  const std::string path_;
  const aws::kms_settings kms_settings_;
  std::mutex reading_;
  std::stop_source stop_;
  std::unique_ptr<aws::kms_client> kms_; ///< null until the first wrapped key
  std::thread checker_;
};

} // namespace muster
