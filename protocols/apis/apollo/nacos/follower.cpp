#include "protocols/apis/apollo/nacos/follower.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "protocols/frontend/store/config_wait.hpp"

namespace muster::apollo {

namespace {

/// Every reason to stop waiting is an event, so this only has to be long.
constexpr std::chrono::hours link_wait_max{1};

key_view key_of(const ap::Link& config) {
  return {config.namespace_id(), config.group(), config.data_id()};
}

} // namespace

follower::follower(frontend::job_context context)
    : node_(context.node),
      job_(context,
           {.name = "apollo-nacos-links",
            .scope = jobs::scope::leader,
            .tables = {model::apollo_nacos_domain::link_events_table}}) {}

void follower::start() {
  job_.start([self = shared_from_this()](frontend::job_round& round) {
    return self->do_round(round);
  });
}

void follower::stop() {
  job_.stop();
}

void follower::drop_watches() {
  if (const auto old = std::exchange(change_inbox_, {}).lock())
    old->wake();
}

/// A link that fails stays pending and does not delay the following ones.
awaitable<bool> follower::do_round(const frontend::job_round& round) {
  if (round.is_first())
    drop_watches();
  if (std::exchange(has_other_links_, false) || round.rows_changed()
      || change_inbox_.expired())
    if (!co_await read_links(round)) {
      has_other_links_ = true;
      co_return false;
    }
  bool is_all = true;
  for (auto& entry : links_) {
    auto& one = entry.second;
    if (!std::exchange(one.is_due, false))
      continue;
    bool is_done = !round.is_superseded();
    if (is_done && !one.is_watched)
      is_done = co_await watch(one);
    if (is_done)
      is_done = co_await follow(round, one);
    if (!is_done) {
      one.is_due = true;
      is_all = false;
    }
  }
  co_return is_all;
}

awaitable<bool> follower::read_links(const frontend::job_round& round) {
  const auto client = store_of(node_, frontend::with_timeout(node_));
  if (!co_await client.barrier())
    co_return false;
  nx::Read what;
  what.mutable_links();
  const auto found = co_await read_nacos(node_, std::move(what));
  if (!found)
    co_return false;
  const auto still =
      std::ranges::count_if(found->links(), [this](const nx::Linked& one) {
        return links_.contains(one.row().id());
      });
  // Watches can only be removed by destroying their inbox.
  if (change_inbox_.expired() || std::cmp_less(still, links_.size())) {
    links_.clear();
    drop_watches();
  }
  for (const auto& one : found->links()) {
    auto& known = links_.try_emplace(one.row().id(), link{one}).first->second;
    // A new policy has reset the link, so that its version is tried again.
    if (known.stored.followed().revision() > one.followed().revision()) {
      known.stored = one;
      known.is_due = true;
    }
  }
  if (change_inbox_.expired() && !links_.empty()) {
    const inbox_ptr change_inbox = common::actor_bridge::here().open_inbox();
    change_inbox_ = change_inbox;
    common::io_pool::spawn_here(
        [self = shared_from_this(), change_inbox, stop = round.stop_token()] {
          return receive_changes(self, change_inbox, stop);
        });
  }
  co_return true;
}

awaitable<bool> follower::watch(link& followed) {
  const auto change_inbox = change_inbox_.lock();
  if (!change_inbox)
    co_return false;
  const auto config = key_of(followed.stored.row().link());
  const auto meta = frontend::with_timeout(node_);
  const common::call_scope by{node_, meta};
  const auto done =
      co_await common::watch_configs(by, *change_inbox, std::span(&config, 1));
  followed.is_watched = done.has_value();
  co_return followed.is_watched;
}

awaitable<bool> follower::follow(const frontend::job_round& round,
                                 link& followed) {
  const auto& row = followed.stored.row();
  nx::Read::Versions what;
  *what.mutable_config() = row.link();
  *what.mutable_after() = followed.stored.followed();
  auto found = co_await read_versions(node_, std::move(what));
  if (!found)
    co_return false;
  for (auto& read : *found->mutable_versions()) {
    auto version = co_await as_release(node_, row.link(), std::move(read),
                                       row.place().name());
    if (!version)
      co_return false;
    nx::Change next;
    next.mutable_follow()->set_namespace_id(row.id());
    *next.mutable_follow()->mutable_version() = std::move(*version);
    const auto done = co_await change_nacos(round, std::move(next));
    if (!done) {
      // The link may have been deleted with its namespace or application.
      if (done.error().code == errc::not_found)
        has_other_links_ = true;
      co_return false;
    }
    const auto& now = done->link().followed();
    if (!now.problem().empty() && now.md5() != followed.stored.followed().md5())
      spdlog::warn(
          "Apollo namespace {} of {} in {} cannot follow its Nacos config and "
          "keeps its last release; GET nacos-links shows the cause",
          row.place().name(), row.place().app(), row.place().env());
    *followed.stored.mutable_followed() = now;
  }
  co_return true;
}

awaitable<void> follower::receive_changes(std::shared_ptr<follower> self,
                                          inbox_ptr change_inbox,
                                          std::stop_token term_ended) {
  auto& io = common::actor_bridge::here().io();
  const auto wake = [weak = std::weak_ptr(change_inbox)] {
    if (const auto waiting = weak.lock())
      waiting->wake();
  };
  const std::stop_callback on_term_end(
      term_ended, [&io, wake] { boost::asio::post(io, wake); });
  while (self->change_inbox_.lock() == change_inbox) {
    for (const auto& fired : change_inbox->take_configs())
      for (auto& [_, one] : self->links_)
        if (key_of(one.stored.row().link()) == fired->change.key.view()) {
          one.is_due = true;
          self->job_.wake();
        }
    if (change_inbox->take_lost() || change_inbox->take_overflow()
        || term_ended.stop_requested()) {
      self->change_inbox_.reset();
      self->job_.wake();
      break;
    }
    co_await change_inbox->wait(self->node_.time().steady() + link_wait_max);
  }
}

} // namespace muster::apollo
