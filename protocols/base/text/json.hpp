#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Parses untrusted JSON.
namespace muster::common {

struct json_limits {
  std::size_t text_bytes_max = 16 << 20;
  std::size_t depth_max = 64;
  /// The memory limit for the values and for parsing them.
  std::size_t memory_bytes_max = 64 << 20;
  /// Whether trailing text after the value is allowed. It is then ignored.
  bool ignore_rest = false;
};

enum class json_kind : std::uint8_t { null, flag, number, text, array, object };

struct json_member;

/// A JSON value as it was written. Numbers keep their spelling, so that 1.0 and
/// 12345678901234567890123 are unchanged when they are read as text. It is
/// immutable and points into its document.
class json_value {
public:
  json_value() = default; ///< null
  /// Creates a boolean, number or string.
  json_value(json_kind kind, std::string_view text) noexcept
      : kind_(kind), size_(text.size()), text_(text.data()) {}
  explicit json_value(std::span<const json_value> items) noexcept
      : kind_(json_kind::array), size_(items.size()), items_(items.data()) {}
  explicit json_value(std::span<const json_member> members) noexcept
      : kind_(json_kind::object), size_(members.size()),
        members_(members.data()) {}

  json_kind kind() const noexcept { return kind_; }
  bool is(json_kind kind) const noexcept { return kind_ == kind; }
  /// An array or object.
  bool is_structure() const noexcept { return kind_ >= json_kind::array; }

  /// A string's content, or the spelling of a boolean or number. Empty for
  /// other kinds.
  std::string_view text() const noexcept;
  /// An array's items. Empty for other kinds.
  std::span<const json_value> items() const noexcept;
  /// An object's members in order, including duplicates. Empty for other kinds.
  std::span<const json_member> members() const noexcept;
  /// The last member of that name; null if there is none.
  const json_value* find(std::string_view name) const noexcept;
  /// Like `find`, but an absent member is a JSON null.
  const json_value& operator[](std::string_view name) const noexcept;

private:
  json_kind kind_ = json_kind::null;
  std::size_t size_ = 0;
  union {
    const char* text_ = nullptr;
    const json_value* items_;
    const json_member* members_;
  };
};

struct json_member {
  std::string_view name;
  json_value value;
};

/// Owns the memory that the values need in addition to the parsed text.
class json_document {
public:
  json_document() noexcept;
  json_document(json_document&&) noexcept;
  json_document& operator=(json_document&&) noexcept;
  ~json_document();

  const json_value& operator*() const noexcept { return root_; }
  const json_value* operator->() const noexcept { return &root_; }

private:
  friend result<json_document> parse_json(std::string_view text,
                                          const json_limits& limits);
  struct memory;
  std::unique_ptr<memory> memory_;
  json_value root_;
};

/// Parses one JSON value. `text` must outlive the document, because values
/// point into it where possible. Invalid UTF-8 becomes U+FFFD, and a leading
/// byte order mark is skipped. Fails with `invalid_argument` for invalid JSON,
/// unpaired UTF-16 surrogates, or an exceeded limit. It never throws.
result<json_document> parse_json(std::string_view text,
                                 const json_limits& limits = {});

} // namespace muster::common
