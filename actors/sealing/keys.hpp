#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

/// Keys of encryption at rest, and the bytes of a sealed value.
namespace muster::sealing {

struct named_key {
  std::string name;
  std::string bytes;
};

/// Newest first; never empty.
using key_ring = std::vector<named_key>;

/// Lines of `name: base64 of 32 bytes`; `#` begins a comment. An error is
/// `invalid_argument` and names the line, never what stands in it.
result<key_ring> parse_key_ring(std::string_view text);

/// Random bytes that tell a directory, or a value, from every other.
std::string draw_salt();

/// A key of the ring as one data directory uses it. Any thread.
///
/// A sealed value is id(8) salt(16) cipher text tag(16), by AES-256-GCM. Random
/// nonces would allow 2^32 values for a key, which a busy node writes in a day.
/// So each value has its own key, SHA-256 of this one and the salt; the same
/// risk is then reached at 2^48 values.
class sealing_key {
public:
  static constexpr std::size_t id_bytes = 8;

  sealing_key(const named_key& from, std::string_view directory_salt);

  bool operator==(const sealing_key&) const = default;

  const std::string& name() const { return name_; }
  /// Not known before the directory's salt was drawn, so no client can have
  /// stored a plain value that begins with it.
  const std::string& id() const { return id_; }

  /// Writes over `out` what opens only with the same `place`.
  void seal(std::string& out, std::string_view place,
            std::string_view value) const;
  /// False if this key has not sealed that for that place; `out` is void then.
  [[nodiscard]] bool open(std::string& out, std::string_view place,
                          std::string_view sealed) const;

private:
  std::string name_;
  std::string id_;
  std::string secret_;
};

} // namespace muster::sealing
