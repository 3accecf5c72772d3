#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility> // Asio's awaitable.hpp needs it

#include <boost/asio/steady_timer.hpp>

#include "protocols/apis/k8s/client/api_client.hpp"
#include "protocols/apis/k8s/client/watch_state.hpp"

namespace muster::k8s {

/// Lists and watches Kubernetes objects to keep a local cache current, and
/// retries after failures. All calls are made on the thread of its executor.
class follower : public std::enable_shared_from_this<follower> {
public:
  struct listener {
    /// After a complete list, events that changed the store, and a recovery.
    std::function<void()> on_change;
    std::function<void(const std::string& reason)> on_failure;
  };

  /// Runs until `stop`.
  static std::shared_ptr<follower>
  start(const boost::asio::any_io_executor& executor,
        std::shared_ptr<api_client> client, watched_objects objects,
        std::shared_ptr<object_store> into, listener callbacks);

  /// Use `start`.
  follower(const boost::asio::any_io_executor& executor,
           std::shared_ptr<api_client> client, watched_objects objects,
           std::shared_ptr<object_store> into, listener callbacks);

  /// The listener is not called afterwards.
  void stop();
  /// Ends a running watch, and lists again.
  void list_again();
  /// Set from a failure until a watch is open again.
  std::optional<steady_time> failing_since() const noexcept {
    return failing_since_;
  }

private:
  struct attempt {
    std::string failure = {}; ///< empty after a success
    unsigned status = 0;
    std::string retry_after = {};
  };

  static boost::asio::awaitable<void> run(std::shared_ptr<follower> self);
  boost::asio::awaitable<attempt> list();
  boost::asio::awaitable<attempt> watch();

  const std::shared_ptr<api_client> client_;
  const std::shared_ptr<object_store> store_;
  const listener callbacks_;
  const std::string kind_; ///< for messages
  watch_state state_;
  boost::asio::steady_timer pause_;
  std::stop_source request_;
  bool is_stopped_ = false;
  bool is_watch_open_ = false;
  std::optional<steady_time> failing_since_;
};

} // namespace muster::k8s
