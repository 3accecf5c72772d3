#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

/// Keys for encryption at rest, and the format of a sealed value.
namespace muster::sealing {

struct named_key {
  std::string name;
  std::string bytes;
};

/// Newest first; never empty.
using key_ring = std::vector<named_key>;

/// Returns the key in a ciphertext. `key_id` is `aws-kms`, or
/// `module:MODULE:KEY` for a module's key service.
using key_unwrapper = std::function<result<std::string>(
    std::string_view key_id, std::string_view ciphertext)>;

/// Parses lines of `name: base64 of 32 bytes`; `#` starts a comment. With
/// `unwrap`, a line can also be `name: key_id:base64 of a ciphertext`. Errors
/// name the line, but never quote it. Except for those of `unwrap`, they are
/// `invalid_argument`.
result<key_ring> parse_key_ring(std::string_view text,
                                const key_unwrapper& unwrap = {});

/// Generates random bytes that make a directory or a value unique.
std::string generate_salt();

/// A key of the ring, derived for one data directory. It can be used on any
/// thread.
///
/// A sealed value is id(8) salt(16) ciphertext tag(16), using AES-256-GCM.
/// Random nonces would allow 2^32 values per key, which a busy node writes in a
/// day. Each value therefore has its own key, the SHA-256 of this key and the
/// salt, which reaches the same risk only at 2^48 values.
class sealing_key {
public:
  static constexpr std::size_t id_bytes = 8;

  sealing_key(const named_key& from, std::string_view directory_salt);

  bool operator==(const sealing_key&) const = default;

  const std::string& name() const { return name_; }
  /// The ID depends on the directory's random salt, so no client can have
  /// stored a plain value that starts with it.
  const std::string& id() const { return id_; }

  /// Overwrites `out` with the sealed value, which opens only with the same
  /// `place`.
  void seal(std::string& out, std::string_view place,
            std::string_view value) const;
  /// Returns false unless this key sealed the value for that place. `out` is
  /// then unspecified.
  [[nodiscard]] bool open(std::string& out, std::string_view place,
                          std::string_view sealed) const;

private:
  std::string name_;
  std::string id_;
  std::string secret_;
};

} // namespace muster::sealing
