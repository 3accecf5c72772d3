#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace muster::http2 {

/// Removes resets of never-opened streams from a client's input. The gRPC
/// library sends one for a call whose deadline passes before its headers are
/// sent. RFC 9113 and libnghttp2 then close the connection, which ends the
/// client's other calls and its registrations; gRPC's servers do not. A session
/// owns the filter and uses it on its thread.
class idle_reset_filter {
public:
  /// Calls `pass` with the remaining bytes, in order and in as few pieces as
  /// possible. A partial frame header is held until it is complete. Returns the
  /// number of removed resets.
  template <class Pass>
  std::size_t take(std::string_view bytes, Pass&& pass) {
    std::size_t dropped = 0;
    std::size_t from = 0; // the first byte that has not been passed yet
    const auto pass_up_to = [&](std::size_t end) {
      if (end > from)
        pass(bytes.substr(from, end - from));
    };
    for (std::size_t at = 0; at < bytes.size();) {
      if (left_ > 0) {
        const auto some = std::min(left_, bytes.size() - at);
        left_ -= some;
        at += some;
        from = is_dropping_ ? at : from;
        continue;
      }
      const auto start = at;
      const auto some = bytes.copy(&head_.at(held_), head_.size() - held_, at);
      at += some;
      held_ = (held_ + some) % head_.size();
      if (held_ == 0)
        dropped += begin_frame() ? 1 : 0;
      if (some == head_.size() && !is_dropping_)
        continue;
      pass_up_to(start);
      from = at;
      if (held_ == 0 && !is_dropping_)
        pass(std::string_view(head_.data(), head_.size()));
    }
    pass_up_to(bytes.size());
    return dropped;
  }

private:
  static constexpr std::size_t preface_size = 24;
  static constexpr std::uint32_t headers_type = 1, reset_type = 3;

  std::uint32_t number(std::size_t at, std::size_t size) const {
    std::uint32_t out = 0;
    for (const char c : std::string_view(&head_.at(at), size))
      out = out << 8U | static_cast<unsigned char>(c);
    return out;
  }

  /// Whether the frame is dropped.
  bool begin_frame() {
    left_ = number(0, 3);
    const auto type = number(3, 1);
    const auto stream = number(5, 4) & 0x7FFF'FFFFU;
    if (type == headers_type)
      last_opened_ = std::max(last_opened_, stream);
    is_dropping_ = type == reset_type && left_ == 4 && stream % 2 == 1
                   && stream > last_opened_;
    return is_dropping_;
  }

  std::size_t left_ = preface_size; ///< bytes left in the preface or a payload
  std::size_t held_ = 0;            ///< bytes in `head_`
  std::uint32_t last_opened_ = 0;
  std::array<char, 9> head_{};
  bool is_dropping_ = false;
};

} // namespace muster::http2
