#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <openssl/types.h>

#include "actors/core/base/result.hpp"
#include "actors/support/sealing/public_key.hpp"

/// Encrypts the parts of a backup for a public key, so that neither the nodes
/// nor whoever takes the backup can read the archive. README.md has the format.
/// Everything can be used on any thread.
namespace muster::sealing {

/// What can be read of a sealed part without the private key.
struct part_label {
  std::uint64_t partition = 0;
  std::uint64_t number = 0;
  bool is_last = false;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0; ///< of keys and values
};

/// Fails for the few public keys that belong to no private key.
result<std::string> seal_part(const public_key& recipient,
                              const part_label& label, std::string_view part);

/// Fails with `data_loss` if the part's checksum is wrong.
result<part_label> label_of(std::string_view sealed);

class private_key {
public:
  static private_key generate();
  /// Reads an X25519 key in PEM without a passphrase. Errors never quote the
  /// text.
  static result<private_key> parse(std::string_view saved_text);

  std::string pem() const;
  public_key public_part() const;

  /// Fails with `data_loss` unless the part is unchanged and was sealed for
  /// this key.
  result<std::string> open_part(std::string_view sealed) const;

private:
  friend result<std::string> seal_part(const public_key&, const part_label&,
                                       std::string_view);

  explicit private_key(EVP_PKEY* owned);
  result<std::string> shared_secret(std::string_view peer_bytes) const;

  std::shared_ptr<EVP_PKEY> key_;
};

} // namespace muster::sealing
