#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <memory>
#include <string>

#include <boost/intrusive/list.hpp>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/frontend/http/core.hpp"
#include "protocols/transport/http/scratch.hpp"
#include "protocols/transport/http2/worker.hpp"
#include "protocols/transport/net/admission.hpp"
#include "protocols/transport/net/sockets.hpp"

/// One thread's part of a server.
namespace muster::http {

using net::io_time;
using net::tcp_socket;

class session;

/// Keeps the list of its sessions and looks after their deadlines. Lives as
/// long as they do; all members are for its io_context's thread.
class worker : public std::enable_shared_from_this<worker> {
public:
  worker(std::shared_ptr<server_core> core, std::size_t index);
  ~worker();

  /// A new connection.
  void welcome(tcp_socket socket, net::admission::place place);
  /// No new connections; idle ones close, held requests are woken.
  void drain();
  /// Closes what is left.
  void abort();

  server_core& core() noexcept { return *core_; }
  std::size_t index() const noexcept { return index_; }
  asio::io_context& io() noexcept { return core_->pool.io(index_); }
  common::fair_turns& turns() noexcept { return turns_; }
  bool draining() const noexcept { return draining_; }
  scratch_pool& scratches() noexcept { return scratches_; }
  /// For connections that speak HTTP/2. It lives as long as this.
  std::shared_ptr<http2::worker> http2() {
    return {shared_from_this(), &http2_};
  }
  /// The `Date` of now; read anew once a second.
  std::string_view date(io_time now);

  /// This thread's share of the bounds. False: busy.
  bool enter_request(bool held);
  void leave_request(bool held);
  /// While a request waits for its turn, it leaves its permit to others, so that
  /// no backlog can lock out health checks. The queue has a bound of its own.
  bool is_queue_full() const noexcept;
  void enter_queue() noexcept;
  void leave_queue() noexcept;

  void add(session& s);
  void remove(session& s);

private:
  struct sessions; // the intrusive list
  void arm_sweeper();
  void sweep();

  std::shared_ptr<server_core> core_;
  const std::size_t index_;
  common::fair_turns& turns_ = common::fair_turns::of_loop(io());
  net::timer sweeper_;
  milliseconds sweep_interval_;
  scratch_pool scratches_;
  http2::worker http2_;
  std::unique_ptr<sessions> sessions_;
  std::string date_;
  io_time date_until_{};
  const std::size_t requests_max_;
  const std::size_t held_max_;
  bool draining_ = false;
};

} // namespace muster::http
