#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/support/external/remote_system.hpp"
#include "protocols/outbound/aws/configuration.hpp"
#include "protocols/outbound/aws/kms_response.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::aws {

/// What one owner uses AWS KMS for.
struct kms_use {
  std::string title; ///< names the service in the status
  /// The value of `muster` in the encryption context. It keeps one owner from
  /// decrypting the keys of another, so it is part of the stored data.
  std::string purpose;
  outbound::call_options options;
};

/// Who chose a key. A user's unusable key raises no warning in the status.
enum class key_chooser : std::uint8_t { user, administrator };

/// Wraps and unwraps keys, and reports failures to the status. One thread at a
/// time may use it, but not an actor's or an I/O thread, because a call may
/// read the credentials file. The client and the arguments must outlive a call.
class kms_client {
public:
  /// Reads the environment, the CAs and the credentials, but calls nothing.
  static result<std::unique_ptr<kms_client>> open(const kms_settings& settings,
                                                  kms_use use);

  /// `key_id` is a key ID, an alias or an ARN. Fails with `invalid_argument` if
  /// that key cannot be used, and otherwise with `unavailable`.
  boost::asio::awaitable<result<kms_output>>
  encrypt(std::string_view key_id, std::string_view plain_text,
          key_chooser chooser);

  /// The ciphertext names its key, so it still opens after an alias was moved.
  /// Fails with `unavailable`.
  boost::asio::awaitable<result<std::string>>
  decrypt(std::string_view ciphertext);
  result<std::string> decrypt_blocking(std::string_view ciphertext);

  /// Any thread.
  const external::remote_system& remote() const { return remote_; }

private:
  struct signed_call {
    outbound::request request;
    credentials signer;
  };

  kms_client(kms_configuration configuration, kms_use use);

  credentials current_credentials();
  /// `fields` are JSON members, each followed by a comma.
  signed_call prepare(std::string_view operation, const std::string& fields);
  signed_call prepare_decrypt(std::string_view ciphertext);
  result<std::string> finish_decrypt(const signed_call& call,
                                     const result<outbound::response>& outcome);
  result<kms_output> finish(const signed_call& call,
                            const result<outbound::response>& outcome,
                            const std::string& field, key_chooser chooser);

  const kms_configuration configuration_;
  const kms_use use_;
  const external::remote_system remote_;

  credentials credentials_;
  std::uint64_t file_revision_ = 0;
  /// After a failure the file is read at once, as it may have new credentials.
  bool has_failed_ = false;
  /// Why the previous credentials are still in use; empty if they are not.
  std::string file_error_;
};

} // namespace muster::aws
