#include "protocols/apollo/nacos/follower.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/common/calls/config_wait.hpp"

namespace muster::apollo {

namespace {

/// How long the watches may outlast the lead.
constexpr milliseconds look_every{1'000};

key_view key_of(const ap::Link& config) {
  return {config.namespace_id(), config.group(), config.data_id()};
}

} // namespace

void follower::start(common::io_pool& pool,
                     const common::listen_to_rows& listen) {
  const auto self = shared_from_this();
  listening_ = listen(model::apollo_nacos_domain::link_news_table,
                      [self](partition_id, const model::row_changed&) {
                        self->has_other_links_ = true;
                        self->job_.wake();
                      });
  job_.start(pool, pool.next(),
             [self](bool is_first) { return self->do_round(is_first); });
}

void follower::stop() {
  listening_.reset();
  job_.stop();
}

/// A link that fails stays due, and does not hold up those behind it.
awaitable<bool> follower::do_round(bool is_first) {
  if (is_first)
    news_.reset();
  if (has_other_links_.exchange(false) || news_.expired())
    if (!co_await read_links()) {
      has_other_links_ = true;
      co_return false;
    }
  bool is_all = true;
  for (auto& entry : links_) {
    auto& one = entry.second;
    if (!std::exchange(one.is_due, false))
      continue;
    bool is_done = job_.leads();
    if (is_done && !one.is_watched)
      is_done = co_await watch(one);
    if (is_done)
      is_done = co_await follow(one);
    if (!is_done) {
      one.is_due = true;
      is_all = false;
    }
  }
  co_return is_all;
}

awaitable<bool> follower::read_links() {
  const auto meta = soon(node_);
  if (!co_await catch_up(node_, meta))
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
  // Watches end only with their inbox.
  if (news_.expired() || std::cmp_less(still, links_.size())) {
    links_.clear();
    news_.reset();
  }
  for (const auto& one : found->links())
    links_.try_emplace(one.row().id(), link{one});
  if (news_.expired() && !links_.empty()) {
    const inbox_ptr news = common::actor_bridge::here().open_inbox();
    news_ = news;
    common::io_pool::spawn_here(
        [self = shared_from_this(), news] { return hear(self, news); });
  }
  co_return true;
}

awaitable<bool> follower::watch(link& one) {
  const auto news = news_.lock();
  if (!news)
    co_return false;
  const auto config = key_of(one.stored.row().link());
  const auto meta = soon(node_);
  const common::asker by{node_, meta};
  const auto done =
      co_await common::watch_configs(by, *news, std::span(&config, 1));
  one.is_watched = done.has_value();
  co_return one.is_watched;
}

awaitable<bool> follower::follow(link& one) {
  const auto& row = one.stored.row();
  nx::Read::Versions what;
  *what.mutable_config() = row.link();
  *what.mutable_after() = one.stored.followed();
  auto found = co_await read_versions(node_, std::move(what));
  if (!found)
    co_return false;
  for (auto& read : *found->mutable_versions()) {
    auto version = co_await as_release(std::move(read), row.place().name());
    if (!version)
      co_return false;
    nx::Change next;
    next.mutable_follow()->set_namespace_id(row.id());
    *next.mutable_follow()->mutable_version() = std::move(*version);
    const auto done = co_await change_nacos(node_, std::move(next));
    if (!done) {
      // It may have gone with its namespace or its application.
      if (done.error().code == errc::not_found)
        has_other_links_ = true;
      co_return false;
    }
    const auto& now = done->link().followed();
    if (!now.problem().empty() && now.md5() != one.stored.followed().md5())
      spdlog::warn(
          "Apollo namespace {} of {} in {} cannot follow its Nacos config and "
          "keeps its last release; GET nacos-links shows the cause",
          row.place().name(), row.place().app(), row.place().env());
    *one.stored.mutable_followed() = now;
  }
  co_return true;
}

awaitable<void> follower::hear(std::shared_ptr<follower> self, inbox_ptr news) {
  while (self->news_.lock() == news) {
    for (const auto& fired : news->take_configs())
      for (auto& [_, one] : self->links_)
        if (key_of(one.stored.row().link()) == fired->change.key.view()) {
          one.is_due = true;
          self->job_.wake();
        }
    if (news->take_lost() || news->take_overflow() || !self->job_.leads()) {
      self->news_.reset();
      self->job_.wake();
      break;
    }
    co_await news->wait(self->node_.time().steady() + look_every);
  }
}

} // namespace muster::apollo
