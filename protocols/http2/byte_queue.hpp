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

/// Bytes on their way out, in order. Short ones are copied into one text, long
/// ones that somebody shares are only pointed at. One thread at a time.
class byte_queue {
public:
  using shared_text = std::shared_ptr<const std::string>;

  /// `kept`: memory that an empty queue keeps for the next bytes.
  explicit byte_queue(std::size_t kept = 1024) : kept_(kept) {}

  /// From this size on, bytes are not copied if they need not be.
  static constexpr std::size_t long_size = 4096;

  void add(std::string_view bytes) { text_.append(bytes); }
  /// A part of a text that stays as it is while it is queued.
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

  /// The first `bytes`, which must be there, go to the end of `other`.
  void move_to(byte_queue& other, std::size_t bytes);

  /// The first bytes in as many pieces as fit into `into`; how many pieces.
  std::size_t peek(std::span<iovec> into) const;
  void drop(std::size_t bytes);
  void clear();

private:
  struct piece {
    std::size_t at; ///< stands before this byte of `text_`
    shared_text whole;
    std::string_view part;
  };
  /// Bytes of `text_` before the first long piece.
  std::size_t text_run() const noexcept;
  void pop_long() noexcept;
  void forget_gone();

  std::size_t kept_;
  std::string text_;
  std::size_t text_at_ = 0; ///< what is before it has gone
  std::vector<piece> long_;
  std::size_t long_at_ = 0; ///< likewise
  std::size_t long_bytes_ = 0;
  std::size_t whole_bytes_ = 0; ///< of the texts that `long_` refers to
};

} // namespace muster::http2
