#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include "protocols/common/requests/route.hpp"
#include "protocols/muster/backup_pins.hpp"

/// A node's share in a back-up. `musterctl backup` leads through the steps
/// (README.md).
namespace muster::admin {

/// The thread that has the pins, since reading tables blocks.
class backup_worker {
public:
  using job = std::function<result<std::string>(backup_pins&)>;

  /// Both outlive it.
  backup_worker(raft::state_store& tables, const clock& time);

  /// From any io thread. `resource_exhausted` if too many jobs wait.
  boost::asio::awaitable<result<std::string>> run(job what);
  /// Finishes the jobs that wait. To be called while the io threads still run.
  void stop();
  ~backup_worker() { stop(); }

private:
  void expire_later();

  backup_pins pins_;
  std::atomic<unsigned> waiting_{0};
  bool stops_ = false; ///< the thread's own
  boost::asio::thread_pool thread_{1};
  boost::asio::steady_timer timer_{thread_};
};

/// What the routes need of the node beyond `api::node`. Any thread.
struct backup_parts : common::product_parts {
  backup_parts(raft::state_store& tables, const clock& time)
      : worker(tables, time) {}

  /// Asked after accounts have let a request in: an archive also has the
  /// secrets of doors that accounts do not guard.
  std::function<result<void>(const http::request&)> admit;
  /// Writes to the partitions that the node leads wait so long; 0 lets them go.
  std::function<void(milliseconds)> hold_writes;
  /// Whether the node has tables of that partition, and trusts them.
  std::function<bool(partition_id)> has_tables;
  /// Of the data directory, which decides what rows look like.
  std::uint32_t data_format = 0;
  mutable backup_worker worker;
};

} // namespace muster::admin
