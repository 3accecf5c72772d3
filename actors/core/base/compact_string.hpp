#pragma once

#include <array>
#include <atomic>
#include <bit>
#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace muster {

/// The counted allocation of a long `basic_compact_string`. The characters
/// follow it.
struct text_block {
  std::atomic<std::uint32_t> references{1};
  std::uint32_t size = 0;

  static text_block* make(std::string_view text);
  void release() noexcept;
  std::string_view view() const noexcept {
    return {reinterpret_cast<const char*>(this + 1), size};
  }
};

template <class Text>
concept viewable_text = std::convertible_to<const Text&, std::string_view>;

/// An immutable string for records that a node holds by the million. It takes
/// `Size` bytes, and stores up to `Size - 1` characters in place. Copies of a
/// longer text share one allocation, and can be used on different threads.
template <std::size_t Size>
class basic_compact_string {
  // The lowest bit of the first byte distinguishes a length from a pointer.
  static_assert(std::endian::native == std::endian::little);
  static_assert(std::has_single_bit(Size) && Size >= sizeof(void*));

public:
  basic_compact_string() noexcept = default;
  basic_compact_string(const char* text)
      : basic_compact_string(std::string_view(text)) {}
  basic_compact_string(const std::string& text)
      : basic_compact_string(std::string_view(text)) {}
  basic_compact_string(std::string_view text) {
    if (text.size() < Size) {
      bytes_[0] = static_cast<char>(text.size() << 1U | 1U);
      text.copy(bytes_.data() + 1, Size - 1);
    } else {
      const void* const made = text_block::make(text);
      std::memcpy(bytes_.data(), &made, sizeof(void*));
    }
  }
  basic_compact_string(const basic_compact_string& other) noexcept
      : bytes_(other.bytes_) {
    if (!is_in_place())
      block()->references.fetch_add(1, std::memory_order_relaxed);
  }
  basic_compact_string(basic_compact_string&& other) noexcept
      : bytes_(std::exchange(other.bytes_, {1})) {}
  basic_compact_string& operator=(basic_compact_string other) noexcept {
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~basic_compact_string() {
    if (!is_in_place())
      block()->release();
  }

  /// The view is valid until this object is changed, moved or destroyed.
  std::string_view view() const noexcept {
    if (!is_in_place())
      return block()->view();
    return {bytes_.data() + 1,
            (static_cast<std::size_t>(bytes_[0]) >> 1U) & (Size - 1)};
  }
  operator std::string_view() const noexcept { return view(); }
  operator std::string() const { return std::string(view()); }

  bool empty() const noexcept { return bytes_[0] == 1; }
  std::size_t size() const noexcept { return view().size(); }

  template <viewable_text Other>
  friend bool operator==(const basic_compact_string& a,
                         const Other& b) noexcept {
    return a.view() == std::string_view(b);
  }
  template <viewable_text Other>
  friend std::strong_ordering operator<=>(const basic_compact_string& a,
                                          const Other& b) noexcept {
    return a.view() <=> std::string_view(b);
  }

private:
  bool is_in_place() const noexcept { return (bytes_[0] & 1) != 0; }
  text_block* block() const noexcept {
    void* out = nullptr;
    std::memcpy(&out, bytes_.data(), sizeof(void*));
    return static_cast<text_block*>(out);
  }

  alignas(void*) std::array<char, Size> bytes_{1};
};

template <std::size_t Size, class Other>
  requires viewable_text<Other> || std::same_as<Other, char>
std::string operator+(const basic_compact_string<Size>& a, const Other& b) {
  std::string out(a.view());
  out += b;
  return out;
}

template <std::size_t Size>
std::string operator+(std::string a, const basic_compact_string<Size>& b) {
  a += b.view();
  return a;
}

/// For a text that is usually very short, or has many copies.
using compact_string = basic_compact_string<8>;
/// Stores any IPv4 address in place.
using compact_address = basic_compact_string<16>;

/// Shares the allocation with an equal text that this thread has recently asked
/// for. Use it for names that arrive again and again, such as a client's ID.
compact_string intern(std::string_view text);

} // namespace muster
