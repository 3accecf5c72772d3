#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <sys/uio.h>

namespace muster::common {
class unsent_memory;
} // namespace muster::common

namespace muster::http2 {

/// A queue of outgoing bytes. Short pieces are copied into one buffer, and long
/// shared ones are only referenced. The class is not thread-safe.
class byte_queue {
public:
  using shared_text = std::shared_ptr<const std::string>;

  /// `kept` is the capacity that an empty queue retains.
  explicit byte_queue(std::size_t kept = 1024) : kept_(kept) {}

  /// Shared pieces of at least this size are not copied.
  static constexpr std::size_t long_size = 4096;

  void add(std::string_view bytes) { text_.append(bytes); }
  /// Adds part of a string, which must not change while it is queued.
  void add(const shared_text& whole, std::string_view part);
  void add(shared_text whole) { add(whole, *whole); }

  std::size_t size() const noexcept {
    return text_.size() - text_at_ + long_bytes_;
  }
  bool empty() const noexcept { return size() == 0; }
  /// The memory that the queue keeps alive. A shared text counts in full for
  /// each of its parts.
  std::size_t held() const noexcept { return text_.size() + whole_bytes_; }
  void describe(common::unsent_memory& into) const;

  /// Moves the first `bytes`, which must exist, to the end of `other`.
  void move_to(byte_queue& other, std::size_t bytes);

  /// Fills `into` with the first pieces and returns their number.
  std::size_t peek(std::span<iovec> into) const;
  void drop(std::size_t bytes);
  void clear();

private:
  struct piece {
    std::size_t at; ///< inserted before this byte of `text_`
    shared_text whole;
    std::string_view part;
  };
  /// Returns the number of bytes in `text_` before the first long piece.
  std::size_t text_run() const noexcept;
  void pop_long() noexcept;
  void discard_consumed();

  std::size_t kept_;
  std::string text_;
  std::size_t text_at_ = 0; ///< earlier bytes have been consumed
  std::vector<piece> long_;
  std::size_t long_at_ = 0; ///< earlier pieces have been consumed
  std::size_t long_bytes_ = 0;
  std::size_t whole_bytes_ = 0; ///< of the texts that `long_` refers to
};

} // namespace muster::http2
