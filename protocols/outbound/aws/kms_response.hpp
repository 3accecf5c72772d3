#pragma once

#include <string>

#include "actors/core/base/result.hpp"
#include "protocols/outbound/aws/credentials.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::aws {

struct kms_output {
  std::string key_arn; ///< of the key that was used, even through an alias
  std::string bytes;   ///< the ciphertext or the plain text
};

/// Reads the response to Encrypt or Decrypt, whose bytes are in `field`. Fails
/// with `invalid_argument` if the named key cannot be used, `data_loss` if the
/// ciphertext is refused, and otherwise `unavailable`. No message contains the
/// secrets of `signer`. Pure; any thread.
result<kms_output> read_kms_response(const outbound::response& response,
                                     const std::string& field,
                                     const credentials& signer);

} // namespace muster::aws
