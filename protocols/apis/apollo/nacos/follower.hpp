#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>

#include "protocols/apis/apollo/nacos/calls.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::apollo {

/// Publishes each new version of a Nacos config as a release of the Apollo
/// namespace linked to it. The tables record each link's progress, so no
/// version is released twice.
///
/// The follower runs on one thread of the pool.
class follower : public std::enable_shared_from_this<follower> {
public:
  explicit follower(frontend::job_context context);

  void start();
  /// Call it before the pool stops.
  void stop();

private:
  using inbox_ptr = std::shared_ptr<common::actor_bridge::inbox>;
  struct link {
    nx::Linked stored;
    bool is_watched = false;
    bool is_due = true;
  };

  awaitable<bool> do_round(const frontend::job_round& round);
  awaitable<bool> read_links(const frontend::job_round& round);
  awaitable<bool> watch(link& followed);
  awaitable<bool> follow(const frontend::job_round& round, link& followed);
  void drop_watches();
  static awaitable<void> receive_changes(std::shared_ptr<follower> self,
                                         inbox_ptr change_inbox,
                                         std::stop_token term_ended);

  api::node& node_;
  frontend::job job_;
  bool has_other_links_ = false;
  std::map<std::uint64_t, link> links_; ///< by the id of the namespace
  /// Holds the watches. `receive_changes` owns it so that it is destroyed on
  /// that thread.
  std::weak_ptr<common::actor_bridge::inbox> change_inbox_;
};

} // namespace muster::apollo
