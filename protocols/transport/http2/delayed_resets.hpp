#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

namespace muster::http2 {

/// Holds back the encoded resets of late calls until their callers have given
/// up. A caller that still waited would repeat its call at once, and the server
/// would take that for new work, although its response must come too late.
class delayed_resets {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Whether these bytes are one RST_STREAM frame with ENHANCE_YOUR_CALM.
  static bool is_refusal(std::string_view frame) noexcept {
    using namespace std::string_view_literals;
    return frame.size() == 13 && frame.starts_with("\0\0\x04\x03"sv)
           && frame.ends_with("\0\0\0\x0b"sv);
  }

  /// All frames are due with the first one.
  void add(std::string_view frame, time_point due) {
    if (frames_.empty())
      due_ = due;
    frames_ += frame;
  }

  time_point due() const noexcept { return due_; }

  std::string take() {
    due_ = time_point::max();
    return std::exchange(frames_, {});
  }

private:
  std::string frames_;
  time_point due_ = time_point::max();
};

} // namespace muster::http2
