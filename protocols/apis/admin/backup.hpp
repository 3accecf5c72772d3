#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include "actors/support/sealing/public_key.hpp"
#include "protocols/apis/admin/backup_pins.hpp"
#include "protocols/frontend/routing/route.hpp"

/// A node's part of a backup. `musterctl backup` coordinates the steps
/// (README.md).
namespace muster::admin {

/// Owns the pins and a thread for them, because reading tables blocks.
class backup_worker {
public:
  using job = std::function<result<std::string>(backup_pins&)>;

  /// Both arguments must outlive the worker.
  backup_worker(raft::state_store& tables, const clock& time);

  /// Can be called on any I/O thread. Fails with `resource_exhausted` if too
  /// many jobs are waiting.
  boost::asio::awaitable<result<std::string>> run(job task);
  /// Finishes the waiting jobs. Call it while the I/O threads are still
  /// running.
  void stop();
  ~backup_worker() { stop(); }

private:
  void expire_later();

  backup_pins pins_;
  std::atomic<unsigned> waiting_{0};
  bool stops_ = false; ///< used only on the worker's thread
  boost::asio::thread_pool thread_{1};
  boost::asio::steady_timer timer_{thread_};
};

/// The routes' dependencies other than `api::node`. They are used on any
/// thread.
struct backup_parts : common::product_dependencies {
  backup_parts(raft::state_store& tables, const clock& time)
      : worker(tables, time) {}

  /// An additional check after account authorization, because an archive also
  /// contains the secrets of APIs that accounts do not protect.
  std::function<result<void>(const http::request&)> admit;
  /// Holds writes to the partitions that this node leads for that long. 0
  /// resumes them.
  std::function<void(milliseconds)> hold_writes;
  /// Whether the node has tables of that partition, and trusts them.
  std::function<bool(partition_id)> has_tables;
  /// The data directory's format, which determines the layout of rows.
  std::uint32_t data_format = 0;
  /// If it is set, rows leave the node only encrypted for this key.
  std::optional<sealing::public_key> public_key;
  /// Recording activates a command set, which would prevent a downgrade.
  bool records_backups = false;
  mutable backup_worker worker;
};

} // namespace muster::admin
