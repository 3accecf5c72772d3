#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "actors/core/base/result.hpp"
#include "actors/support/sealing/key_service.hpp"
#include "actors/support/sealing/keys.hpp"
#include "protocols/outbound/aws/settings.hpp"

namespace muster {

namespace aws {
class kms_client;
} // namespace aws

/// The key file of encryption at rest, whose keys AWS KMS or a module's key
/// service may have wrapped.
///
/// A running node needs neither, but its next start does. Once a wrapped key
/// has been seen, a thread therefore reads the file regularly, so that the
/// status warns before a restart fails. One thread at a time may call it.
class storage_keys {
public:
  storage_keys(std::string path, aws::kms_settings kms,
               sealing::key_services services);
  ~storage_keys();

  /// Blocks. Fails with `unavailable` if a service does not unwrap a key, and
  /// otherwise with `invalid_argument`. The message names the file and the
  /// line.
  result<sealing::key_ring> read();

private:
  result<std::string> unwrap(std::string_view key_id,
                             std::string_view ciphertext);
  std::uint64_t credentials_revision();
  void keep_checking(const std::stop_token& stop);

  const std::string path_;
  const aws::kms_settings kms_settings_;
  const sealing::key_services services_;
  std::mutex reading_;
  std::stop_source stop_;
  std::unique_ptr<aws::kms_client> kms_; ///< null until its first key
  std::thread checker_;
};

} // namespace muster
