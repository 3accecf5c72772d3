#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/federation/homes.hpp"
#include "protocols/apis/federation/module.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/datacenters.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::frontend {
struct module_context;
} // namespace muster::frontend

namespace muster::federation {

template <class T>
using async = boost::asio::awaitable<result<T>>;

/// This node's state for replication between datacenters. All threads share it.
struct site {
  site(const frontend::module_context& context, api_settings chosen);

  api::node& node() const noexcept { return jobs.node; }
  steady_time now() const;
  std::uint64_t now_ms() const;
  /// After a restore or a recovery, links neither connect nor serve.
  bool is_suspended() const;
  /// Where other datacenters reach this cluster.
  std::vector<std::string> addresses() const;
  /// Fails if the cluster is linked under another name than this node's.
  result<void> check_name(const wire::State& in) const;
  /// How old the copy of a linked datacenter's data may be.
  std::uint64_t lag_ms(const wire::Progress& of) const;
  bool is_connected(const wire::Progress& of) const;

  const frontend::job_context jobs;
  api::row_watches& watches;
  const api_settings settings;
  const std::string name;
  const std::size_t thread; ///< of the module's event loop
  const std::shared_ptr<frontend::watch_group> watchers;
  const std::shared_ptr<common::datacenters> datacenters;
  std::stop_source stopping;

  /// What this node has applied, a moment ago. Never null.
  atomic_ptr<std::shared_ptr<const wire::State>> state;
  /// Counted by the leader, and 0 on other nodes.
  std::atomic<std::size_t> conflicts{0};
  /// Selects the address that is tried first. It rises when one fails.
  std::atomic<std::size_t> first_address{0};
};
using site_ptr = std::shared_ptr<site>;

/// A follower stores its progress at least this often.
inline constexpr milliseconds progress_interval{3'000};

} // namespace muster::federation
