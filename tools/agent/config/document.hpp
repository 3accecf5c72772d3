#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// The parts of `load_config`. They throw `invalid_config`, which it catches.
namespace muster::agent::conf {

struct invalid_config {
  std::string message;
};

/// A value in a file or from a flag, which remembers where it was written.
///
/// Reading a value marks it as used. The keys without effect are those that
/// nothing has read, so there is no list of supported keys to maintain.
struct value {
  enum class kind : std::uint8_t { null, text, number, flag, list, object };

  kind type = kind::object;
  std::string key;  ///< empty for an element of a list
  std::string text; ///< of a scalar
  std::vector<value> children;
  std::string origin; ///< `FILE:LINE`; empty for a flag
  std::string path;   ///< such as `ports.http` or `-http-port`

  bool is_used = false;
  /// A later key of a JSON object has the same name.
  bool is_replaced = false;
  /// Listed with the keys that have no effect, even if the value is used.
  std::string remark;
  /// A key that was looked up beside this one, and differs by one typing error.
  std::string similar_key;

  /// Returns `FILE:LINE: PATH`, or the flag.
  std::string label() const;
  [[noreturn]] void refuse(std::string_view problem) const;
  [[noreturn]] void refuse_as_unknown() const;

  /// HCL cannot tell a block from a list of blocks, so Consul takes a list of
  /// one element for that element. These functions do too, and they accept
  /// numbers and booleans in quotes.
  const std::string& as_text();
  /// Returns text that can be sent in an HTTP header.
  const std::string& as_line();
  bool as_flag();
  std::int64_t as_integer();
  std::chrono::nanoseconds as_duration();

  /// Returns the elements of a list, or else the value itself.
  std::vector<value*> elements();
  /// Returns the members of an object or of a list of objects, without nulls.
  std::vector<value*> members();
  /// Returns the members with this name. Case and underscores do not matter.
  std::vector<value*> members(std::string_view name);
};

/// Returns the key in lower case and without underscores.
std::string folded(std::string_view key);

enum class format : std::uint8_t { hcl, json };

/// Parses the bytes of a file. An empty file is an empty object.
value parse_document(std::string_view bytes, format syntax,
                     const std::string& file_name);

} // namespace muster::agent::conf
