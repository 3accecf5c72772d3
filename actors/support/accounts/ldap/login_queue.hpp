#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/support/accounts/ldap/directory.hpp"

namespace muster::ldap {

struct queue_limits {
  unsigned threads = 8; ///< concurrent logins; they use no CPU
  /// The most logins queued for a thread. With an unresponsive directory, the
  /// last one waits about 15 s.
  std::size_t waiting_max = 32;
};

/// Runs directory logins on a few threads that it owns, so that no actor or
/// connection blocks. It can be called on any thread.
class login_queue {
public:
  /// Must not throw.
  using callback = std::move_only_function<void(result<identity>)>;
  /// directory::log_in(), or the same for a module's provider. Must not throw.
  using waiter = std::function<result<identity>(
      const std::string&, const std::string&, const std::stop_token&)>;

  explicit login_queue(waiter ask, const queue_limits& limits = {});
  login_queue(const login_queue&) = delete;
  login_queue& operator=(const login_queue&) = delete;
  ~login_queue() { stop(); }

  /// Calls `then` once, on a queue thread, with the waiter's result. It calls
  /// `then` immediately on the caller's thread with `resource_exhausted` if the
  /// queue is full, or with `unavailable` after `stop`.
  void log_in(std::string name, std::string password, callback then);

  /// Cancels running logins, completes all calls and joins the threads. Must
  /// not be called from a callback.
  void stop();

private:
  struct job {
    std::string name, password;
    callback then;
  };

  void work(const std::stop_token& stop);

  const waiter ask_;
  const std::size_t waiting_max_;

  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool is_stopped_ = false;
  std::deque<job> waiting_;
  std::vector<std::jthread> threads_;
};

} // namespace muster::ldap
