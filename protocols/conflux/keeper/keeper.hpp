#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "protocols/conflux/door.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::conflux {

/// Does what no request waits for, while this node leads partition 0: mirrors
/// releases into Nacos' configs, executes approved proposals, promotes canaries
/// and collects old versions. What is owed stands in the tables, so the next
/// leader goes on. While nothing is, it reads no table.
///
/// Each job runs on one thread of the pool; the public members are for any.
class keeper : public std::enable_shared_from_this<keeper> {
public:
  /// `collect_every` 0: only when asked.
  keeper(frontend::job_context context, milliseconds collect_every);

  void start();
  /// Before the pool stops.
  void stop();

  /// Here, also if another node leads.
  void collect_soon();
  bool is_collecting() const;
  /// After one that began at `last_ms`, or none. 0: never.
  std::uint64_t next_collection_ms(std::uint64_t last_ms) const;

private:
  awaitable<bool> mirror(frontend::job_round& round);
  awaitable<bool> do_chores(frontend::job_round& round);
  awaitable<bool> collect_if_due(frontend::job_round& round);

  api::node& node_;
  const std::uint64_t collect_every_ms_;
  const std::uint64_t started_ms_;
  std::atomic<std::uint64_t> collections_asked_{0};
  std::atomic<std::uint64_t> collections_served_{0};
  std::atomic<bool> is_collecting_{false};
  frontend::job mirrors_, chores_, collection_;
  std::set<std::string> known_namespaces_; ///< used by `mirrors_`
};

} // namespace muster::conflux
