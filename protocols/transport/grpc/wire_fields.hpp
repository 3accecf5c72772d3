#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

/// Protobuf's wire format, for hot paths that read a message in place.
namespace muster::rpc {

/// Reads one message field by field.
class field_reader {
public:
  explicit field_reader(std::string_view in) : in_(in) {}

  /// Returns false at the end, or if the message is malformed.
  bool next() {
    std::uint64_t tag = 0;
    if (!good_ || in_.empty() || !take_varint(tag))
      return false;
    number_ = static_cast<std::uint32_t>(tag >> 3U);
    kind_ = static_cast<wire>(tag & 7U);
    value_ = {};
    good_ = number_ != 0 && tag >> 3U <= 0x1FFFFFFF && take_value();
    return good_;
  }
  std::uint32_t number() const { return number_; }
  /// The field's bytes. Another wire type makes the message malformed.
  std::string_view text() {
    good_ = good_ && kind_ == bytes;
    return value_;
  }
  bool is_text() const { return kind_ == bytes; }
  /// What follows the current field.
  std::string_view rest() const { return in_; }
  bool good() const { return good_; }

private:
  // No proto3 message uses the wire types 3 and 4, which are groups.
  enum wire : std::uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

  bool take_value() {
    std::uint64_t length = 0;
    switch (kind_) {
    case varint:
      return take_varint(length);
    case fixed64:
      return take(8);
    case fixed32:
      return take(4);
    case bytes:
      return take_varint(length) && take(length);
    default:
      return false;
    }
  }
  bool take(std::uint64_t length) {
    if (length > in_.size())
      return false;
    value_ = in_.substr(0, length);
    in_.remove_prefix(length);
    return true;
  }
  bool take_varint(std::uint64_t& out) {
    out = 0;
    for (unsigned shift = 0; shift < 64 && !in_.empty(); shift += 7) {
      const auto byte = static_cast<std::uint8_t>(in_.front());
      in_.remove_prefix(1);
      out |= static_cast<std::uint64_t>(byte & 0x7FU) << shift;
      if (byte < 0x80)
        return true;
    }
    good_ = false;
    return false;
  }

  std::string_view in_;
  std::string_view value_;
  std::uint32_t number_ = 0;
  wire kind_ = varint;
  bool good_ = true;
};

/// The size of a length-delimited field whose number is below 16.
constexpr std::size_t field_size(std::size_t length) noexcept {
  std::size_t head = 2;
  for (auto rest = length; rest >= 0x80; rest >>= 7U)
    ++head;
  return head + length;
}

} // namespace muster::rpc
