#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace muster::http2 {

/// A header or trailer field. Names are lowercase, and pseudo-headers, which
/// start with ':', come first.
struct field {
  std::string_view name;
  std::string_view value;
};

/// The fields of one header block, stored contiguously. It is a value type.
class field_list {
public:
  /// Reserves space for a typical header block.
  void expect_many() { text_.reserve(usual_size); }

  void add(std::string_view name, std::string_view value) {
    put_size(name.size());
    put_size(value.size());
    text_.append(name).append(value);
    weight_ = weight_with({name, value});
    ++count_;
  }

  /// Calls `f(field)` for each field in order, until it returns false.
  template <class F>
  void each(F f) const {
    for (std::size_t at = 0; at < text_.size();) {
      const auto name = size_at(at);
      const auto value = size_at(at + sizeof(std::uint32_t));
      at += 2 * sizeof(std::uint32_t);
      if (!f(field{std::string_view(text_).substr(at, name),
                   std::string_view(text_).substr(at + name, value)}))
        return;
      at += name + value;
    }
  }

  /// Returns the first value with this name, or a view with null data.
  std::string_view find(std::string_view name) const {
    std::string_view found;
    each([&](const field& one) {
      if (one.name != name)
        return true;
      found = one.value;
      return false;
    });
    return found;
  }

  /// The list's size as HTTP/2 counts it (RFC 9113, 6.5.2).
  std::size_t weight() const noexcept { return weight_; }
  std::size_t weight_with(const field& next) const noexcept {
    return weight_ + next.name.size() + next.value.size() + 32;
  }
  std::size_t count() const noexcept { return count_; }

private:
  static constexpr std::size_t usual_size = 500;

  void put_size(std::size_t size) {
    const auto bytes = static_cast<std::uint32_t>(size);
    text_.append(reinterpret_cast<const char*>(&bytes), sizeof bytes);
  }
  std::size_t size_at(std::size_t at) const {
    std::uint32_t bytes = 0;
    std::memcpy(&bytes, text_.data() + at, sizeof bytes);
    return bytes;
  }

  std::string text_; ///< for each field: two sizes, the name and the value
  std::size_t weight_ = 0;
  std::size_t count_ = 0;
};

} // namespace muster::http2
