#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>

#include "protocols/apollo/nacos/calls.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/leader_job.hpp"

namespace muster::apollo {

/// Watches the configs that are linked, and proposes each new version. The
/// tables know how far a link has come, so none is released twice.
///
/// Works on one thread of the pool.
class follower : public std::enable_shared_from_this<follower> {
public:
  explicit follower(api::node& node) : node_(node), job_(node) {}

  void start(common::io_pool& pool, const common::listen_to_rows& listen);
  /// Before the pool stops.
  void stop();

private:
  using inbox_ptr = std::shared_ptr<common::actor_bridge::inbox>;
  struct link {
    nx::Linked stored;
    bool is_watched = false;
    bool is_due = true;
  };

  awaitable<bool> do_round(bool is_first);
  awaitable<bool> read_links();
  awaitable<bool> watch(link& one);
  awaitable<bool> follow(link& one);
  static awaitable<void> hear(std::shared_ptr<follower> self, inbox_ptr news);

  api::node& node_;
  common::leader_job job_;
  std::shared_ptr<const void> listening_;
  std::atomic<bool> has_other_links_{false};
  std::map<std::uint64_t, link> links_; ///< by the id of the namespace
  /// Has the watches. `hear` owns it, so that it ends on its thread.
  std::weak_ptr<common::actor_bridge::inbox> news_;
};

} // namespace muster::apollo
