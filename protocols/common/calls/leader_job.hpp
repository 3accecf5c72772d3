#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "protocols/common/calls/row_news.hpp"

namespace muster::common {

class io_pool;

/// Work that no request waits for, and that one node does for all: the leader
/// of partition 0. It is done in rounds, one at a time; news that come during
/// one cause another. What is owed has to stand in the tables, so that the next
/// leader goes on, and a former one may still be in a round then.
///
/// `wake_on`, `start` and `stop` are for one thread, the others for any.
class leader_job {
public:
  /// `is_first`: since this node came to lead. False comes back if something
  /// failed; then the round is repeated after a pause.
  using round = std::function<boost::asio::awaitable<bool>(bool is_first)>;

  explicit leader_job(api::node& node);

  /// Whenever a row of that table changes.
  void wake_on(const listen_to_rows& listen, table_id table);
  /// `work` is kept until the job has stopped, and owns what it uses.
  void start(io_pool& pool, std::size_t thread, round work);
  /// Before the pool stops. A round that has begun goes on.
  void stop();

  void wake() const;
  /// Also if another node leads.
  void wake_anywhere() const;
  /// From within a round; it counts until the next one begins.
  void wake_at(std::uint64_t unix_ms) const;

  /// False once it is stopped.
  bool leads() const;
  bool is_stopped() const;

private:
  struct state;
  std::shared_ptr<state> state_;
  std::vector<std::shared_ptr<const void>> listening_;
};

} // namespace muster::common
