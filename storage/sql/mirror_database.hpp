#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/breakers/breaker.hpp"
#include "actors/core/mirror/backlog.hpp"
#include "storage/sql/row_writer.hpp"

namespace muster::storage::sql {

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

  /// Begins a transaction with exclusive write access to the partition, and
  /// returns its cursor. Call it after `attach`. `commit` or `disconnect` ends
  /// the transaction.
  result<log_index> lock(const std::string& cluster, partition_id partition);
  /// Writes the backlog from tables that are at `position`. History since
  /// `kept_since_ms` is never removed.
  result<left_out> commit(const mirror::backlog& work,
                          const state_reader& state, log_index position,
                          std::uint64_t kept_since_ms);
  void disconnect() { link_.reset(); }

private:
  template <class Work>
  auto connected(const Work& work) -> result<decltype(work())>;
  result<void> connect();
  cursors read_cursors(const std::string& cluster);
  bool has_rows();
  void claim(const std::string& cluster, const cursors& at);
  void sweep(const mirror::backlog& work, const state_reader& state,
             row_writer& rows);
  void trim_history(partition_id partition, std::uint64_t before_ms);

  const char* product_;
  opener open_;
  std::uint64_t partitions_;
  std::unique_ptr<writer> link_;
  breakers::breaker breaker_{"sql"};
  schema tables_;
  std::string public_tenant_;
};

} // namespace muster::storage::sql
