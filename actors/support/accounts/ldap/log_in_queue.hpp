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
class log_in_queue {
public:
  /// Must not throw.
  using answer = std::move_only_function<void(result<identity>)>;
  /// Lets tests replace directory::log_in().
  using asker = std::function<result<identity>(
      const std::string&, const std::string&, const std::stop_token&)>;

  explicit log_in_queue(asker ask, const queue_limits& limits = {});
  /// `whom` must outlive the queue.
  explicit log_in_queue(directory& whom, const queue_limits& limits = {});
  log_in_queue(const log_in_queue&) = delete;
  log_in_queue& operator=(const log_in_queue&) = delete;
  ~log_in_queue() { stop(); }

  /// Calls `then` once, on a queue thread, with the result of
  /// directory::log_in(). It calls `then` immediately on the caller's thread
  /// with `resource_exhausted` if the queue is full, or with `unavailable`
  /// after `stop`.
  void log_in(std::string name, std::string password, answer then);

  /// Cancels running logins, completes all calls and joins the threads. Must
  /// not be called from a callback.
  void stop();

private:
  struct job {
    std::string name, password;
    answer then;
  };

  void work(const std::stop_token& stop);

  const asker ask_;
  const std::size_t waiting_max_;

  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool is_stopped_ = false;
  std::deque<job> waiting_;
  std::vector<std::jthread> threads_;
};

} // namespace muster::ldap
