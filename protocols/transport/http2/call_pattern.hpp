#pragma once

#include <chrono>
#include <cstdint>

namespace muster::http2 {

/// Guesses from a connection's past whether its unread input is load. Reading
/// it to find out would cost nearly as much as serving it.
///
/// An SDK sends a health check when it has made no call for five seconds, and
/// leaves the node if the response is late.
class call_pattern {
public:
  using duration = std::chrono::steady_clock::duration;

  /// `silence` is the time from the previous read to the arrival of the input.
  bool expects_calls(duration silence) const noexcept {
    if (state_ == state::quiet)
      return false;
    return silence < (state_ == state::calling ? short_silence : long_silence);
  }

  void note_read(duration silence, bool had_calls) noexcept {
    if (!had_calls)
      state_ = state::quiet;
    else if (state_ == state::quiet)
      state_ = state::calling;
    else if (silence >= short_silence)
      state_ = state::calling_slowly;
  }

private:
  enum class state : std::uint8_t { quiet, calling, calling_slowly };

  static constexpr std::chrono::seconds short_silence{4};
  /// After this, the input may be the response to the server's own probe.
  static constexpr std::chrono::seconds long_silence{15};

  state state_ = state::quiet;
};

} // namespace muster::http2
