#pragma once

#include <exception>

/// Keeps the parsing of large policies off the I/O threads.
namespace muster::consul::v1 {

/// The token has to be resolved in a worker first. All threads can then use the
/// result, until a policy or role changes.
struct slow_token : std::exception {};

/// While one exists, `resolve_token` on this thread throws `slow_token` instead
/// of parsing large policies. It must not live across a `co_await`.
class quick_tokens_only {
public:
  quick_tokens_only() noexcept { ++count_; }
  ~quick_tokens_only() { --count_; }
  quick_tokens_only(const quick_tokens_only&) = delete;

  static bool is_active() noexcept { return count_ != 0; }

private:
  static inline thread_local unsigned count_ = 0;
};

} // namespace muster::consul::v1
