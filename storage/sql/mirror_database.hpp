#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/mirror/backlog.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "storage/sql/reconciler.hpp"

/// The mirror: an external MySQL or PostgreSQL database with Nacos' schema, to
/// which Muster copies its data.
namespace muster::storage::sql {

/// The progress of comparing a whole partition with the database. Each step
/// has its own transaction, and its memory use is limited.
struct comparison {
  mirror::repair allowed = mirror::repair::safe;
  std::size_t stage = 0;
  std::string after = {}; ///< the last key of this stage that was compared
  bool is_done = false;
  std::uint64_t compared = 0;
  findings::list remaining = {}, repaired = {};
};

/// The records of a partition that are not written.
struct pending_counts {
  std::uint64_t skipped = 0, conflicts = 0;
};

/// A database that mirrors one cluster. The table `muster_mirror` names the
/// cluster and has a cursor for each partition: the log index that the rows
/// reflect. Rows and cursor change in one transaction.
///
/// Calls block, like those of `writer`. Not thread-safe. An error ends the
/// transaction and the connection, and the next call reconnects.
/// `permission_denied` means that the database has another owner and nothing
/// was written.
class mirror_database {
public:
  /// Indexed by partition.
  using cursors = std::vector<log_index>;

  /// Connects, or throws `state_error`. `unauthenticated` means that a server
  /// was reached and has refused.
  using opener = std::function<std::unique_ptr<writer>()>;

  /// `product` is its name in traces. `partitions` is the number of partitions
  /// that hold configs.
  mirror_database(const char* product, opener open, std::uint64_t partitions);

  const char* product() const { return product_; }

  /// Whether the database has Nacos rows and is not a mirror yet.
  result<bool> can_be_taken_over();

  /// Passes all rows to `take`, and makes the database the mirror of `cluster`
  /// at the cursors that `finish` returns. Does nothing if it already is.
  /// Returns false if another node is doing this.
  result<bool> take_over(const std::string& cluster,
                         const imports::record_sink& take,
                         const std::function<result<cursors>()>& finish);

  /// Returns the cursors of the mirror of `cluster`. Claims an empty database.
  result<cursors> attach(const std::string& cluster);

  /// Makes any Nacos database the mirror of `cluster`, without changing Nacos'
  /// rows. `positions` returns the cluster's current log positions.
  result<void> adopt(const std::string& cluster,
                     const std::function<result<cursors>()>& positions);

  /// Shows other clusters that this one is running. Call it after `attach`.
  result<void> send_heartbeat();
  /// Returns a text that changes while another cluster uses the database as its
  /// mirror, or "" if it is no other cluster's.
  result<std::string> activity_of_others(const std::string& cluster);

  /// Indexed by partition. Call it after `attach`.
  result<std::vector<pending_counts>> count_pending();

  /// Begins a transaction with exclusive write access to the partition, and
  /// returns its cursor. Call it after `attach`. `commit` or `disconnect` ends
  /// the transaction.
  result<log_index> lock(const std::string& cluster, partition_id partition);
  /// Writes the backlog from tables that are at `position`. History since
  /// `kept_since_ms` is never removed. Then performs one step of `progress`,
  /// if there is one. After an error, discard `progress`.
  result<findings> commit(const mirror::backlog& work,
                          const state_reader& state, log_index position,
                          std::uint64_t kept_since_ms,
                          comparison* progress = nullptr);
  void disconnect() { link_.reset(); }

private:
  template <class Work>
  auto connected(const Work& work) -> result<decltype(work())>;
  result<void> connect();
  void read_tables();
  cursors read_cursors(const std::string& cluster);
  bool has_rows();
  void claim(const std::string& cluster, const cursors& at);
  void add_ledger_tables();
  void track_imported_rows(row_writer& rows);
  std::vector<std::string>
  keys_in_database(imports::record_kind kind, const std::string& after,
                   std::size_t most,
                   const std::function<bool(const imports::record&)>& wanted);
  bool compare_extra_rows(const mirror::backlog& of, const state_reader& state,
                          imports::record_kind kind, std::string& after,
                          reconciler& with, reconciler::cause why);
  void compare(const mirror::backlog& of, const state_reader& state,
               comparison& progress, reconciler& with);
  void write_backlog(const mirror::backlog& work, const state_reader& state,
                     row_writer& rows, reconciler& with);
  void trim_history(partition_id partition, std::uint64_t before_ms);

  const char* product_;
  opener open_;
  std::uint64_t partitions_;
  std::unique_ptr<writer> link_;
  breakers::breaker breaker_{"sql"};
  schema tables_;
  std::string public_tenant_;
  /// Of the locked partition. Its ledger is incomplete if an older version has
  /// moved the cursor.
  log_index cursor_;
  bool is_tracked_ = false;
};

} // namespace muster::storage::sql
