#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "actors/core/base/result.hpp"
#include "actors/support/external/remote_system.hpp"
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

  /// A file that a reload has refused would stop the next start too, so the
  /// status warns of it until a reload succeeds.
  void report_reload(const result<void>& outcome);

private:
  /// The caller holds `reading_` for these two.
  void start_checking();
  void confirm_refusal() const;

  result<std::string> unwrap(std::string_view key_id,
                             std::string_view ciphertext);
  std::uint64_t credentials_revision();
  void keep_checking(const std::stop_token& stop);

  const std::string path_;
  const aws::kms_settings kms_settings_;
  const sealing::key_services services_;
  const external::remote_system health_{
      {.title = "its key file, which it needs in order to restart"}};
  std::mutex reading_;
  std::string refusal_; ///< empty unless the latest reload refused the file
  std::stop_source stop_;
  std::unique_ptr<aws::kms_client> kms_; ///< null until its first key
  std::thread checker_;
};

} // namespace muster
