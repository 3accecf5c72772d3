#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/breakers/breaker.hpp"
#include "actors/core/mirror/backlog.hpp"
#include "storage/postgres/row_writer.hpp"

namespace muster::storage::postgres {

/// A database as the mirror of one cluster. The table `muster_mirror` names the
/// cluster, and has a cursor for each partition: the index up to which the rows
/// show it. Rows and cursor change in one transaction.
///
/// Blocks, until `stop` at most; one thread. An error ends the transaction and
/// the connection; the next call makes a new one. `permission_denied`: the
/// database is somebody else's, and nothing was written.
class mirror_database {
public:
  /// By partition, from 0.
  using cursors = std::vector<log_index>;

  /// `partitions`: how many hold configs.
  mirror_database(database_url url, std::uint64_t partitions,
                  std::stop_token stop);

  /// Whether it has rows of Nacos and is nobody's mirror.
  result<bool> can_be_taken_over();

  /// Gives all rows to `take`, and becomes the mirror of `cluster` at the
  /// cursors that `finish` gives; does nothing if it is that already. False:
  /// another node is at it.
  result<bool> take_over(const std::string& cluster,
                         const imports::record_sink& take,
                         const std::function<result<cursors>()>& finish);

  /// Where the mirror of `cluster` stands. An empty database becomes it.
  result<cursors> attach(const std::string& cluster);

  /// After `attach`: begins a transaction that alone may write the partition.
  /// `commit` or `disconnect` ends it. -> its cursor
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

  database_url url_;
  std::uint64_t partitions_;
  std::stop_token stop_;
  std::unique_ptr<connection> link_;
  breakers::breaker breaker_{"sql"};
  schema tables_;
  std::string public_tenant_;
};

} // namespace muster::storage::postgres
