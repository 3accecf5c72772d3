#include "protocols/frontend/watch/watcher.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <unordered_map>
#include <utility>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/intrusive/list.hpp>

#include "actors/api/row_events.hpp"
#include "actors/core/base/invariant.hpp"
#include "protocols/base/async/actor_bridge.hpp"

namespace muster::frontend {

/// Where a watcher stands in its loop's index.
struct watch_membership {
  /// Watchers with their tags.
  using audience = std::unordered_map<watcher*, std::size_t>;
  using topics = std::map<std::string, audience>;
  /// Under the null function, those who want every row.
  using functions = std::map<topic_function, topics>;
  using selectors = std::map<row_selector, functions>;

  selectors::iterator rows;
  functions::iterator function;
  topics::iterator topic;
};

/// The watchers of one event loop, used by its thread only. The watch actor
/// knows each selector once per loop, so a change is one message for the loop
/// however many watchers it wakes.
class watch_loop {
public:
  explicit watch_loop(api::row_watches& source)
      : source_(source),
        self_(std::make_shared<api::row_subscriber>(
            common::actor_bridge::here().handle(), &watch_loop::receive)) {
    source_.attach(self_);
  }

  static std::shared_ptr<watch_loop> here(api::row_watches& source) {
    auto& loop = of_this_thread();
    if (!loop)
      loop = std::make_shared<watch_loop>(source);
    MUSTER_INVARIANT(&loop->source_ == &source, "an event loop has one node");
    return loop;
  }

  void add(watcher& who, const row_selector& rows, topic_function topic_of,
           std::string topic, std::size_t tag) {
    const auto [at, is_new] = index_.try_emplace(rows);
    if (is_new)
      source_.add(self_, rows);
    const auto function = at->second.try_emplace(topic_of).first;
    const auto audience = function->second.try_emplace(std::move(topic)).first;
    if (audience->second.emplace(&who, tag).second)
      who.watches_.push_back({at, function, audience});
  }

  void remove(watcher& who, const watch_membership& from) {
    from.topic->second.erase(&who);
    if (from.topic->second.empty())
      from.function->second.erase(from.topic);
    if (from.function->second.empty())
      from.rows->second.erase(from.function);
    // A whole table stays until its next change, so that one short request
    // after another does not send the actor two messages each.
    if (!from.rows->first.is_whole_table())
      drop_if_unused(from.rows);
  }

  using hook = boost::intrusive::member_hook<
      watcher, boost::intrusive::list_member_hook<>, &watcher::in_loop_>;
  boost::intrusive::list<watcher, hook> watchers;

private:
  using selectors = watch_membership::selectors;
  using kind = api::row_event::kind;

  static std::shared_ptr<watch_loop>& of_this_thread() {
    thread_local std::shared_ptr<watch_loop> loop;
    return loop;
  }

  static void receive(const api::row_event& event) {
    if (const auto& loop = of_this_thread())
      loop->handle(event);
  }

  void handle(const api::row_event& event) {
    switch (event.what) {
    case kind::changed:
      --self_->backlog;
      if (const auto at = index_.find(event.rows); at != index_.end()) {
        notify(*at, &event.row);
        drop_if_unused(at);
      }
      return;
    case kind::interrupted:
      for (auto& one : watchers)
        if (one.group().is_stopped())
          one.wake();
      return;
    case kind::restarted:
      register_again();
      break;
    case kind::overflowed:
      self_->has_overflowed = false;
      break;
    case kind::table_unknown:
    case kind::partition_unknown:
      break;
    }
    for (const auto& entry : index_)
      if (concerns(event, entry.first))
        notify(entry, nullptr);
  }

  static bool concerns(const api::row_event& event, const row_selector& rows) {
    if (event.what == kind::restarted || event.what == kind::overflowed)
      return true;
    return rows.partition == event.rows.partition
           && (event.what == kind::partition_unknown
               || rows.table == event.rows.table);
  }

  static void notify(const selectors::value_type& entry,
                     const model::row_changed* row) {
    const row_change change(entry.first, row);
    const auto show = [&change](const watch_membership::audience& all) {
      for (const auto& [one, tag] : all)
        one->on_change(change, tag);
    };
    for (const auto& [topic_of, topics] : entry.second) {
      const auto topic = topic_of != nullptr && row != nullptr
                             ? topic_of(change)
                             : std::string();
      if (topic.empty()) {
        for (const auto& each : topics)
          show(each.second);
      } else if (const auto found = topics.find(topic); found != topics.end()) {
        show(found->second);
      }
    }
  }

  void register_again() {
    std::vector<row_selector> all;
    all.reserve(index_.size());
    for (const auto& entry : index_)
      all.push_back(entry.first);
    source_.restore(self_, std::move(all));
  }

  void drop_if_unused(selectors::iterator at) {
    if (!at->second.empty())
      return;
    source_.remove(self_, at->first);
    index_.erase(at);
  }

  api::row_watches& source_;
  const api::row_subscriber_ptr self_;
  selectors index_;
};

void watch_group::stop() {
  is_stopped_ = true;
  source_.interrupt();
}

watcher::watcher(std::shared_ptr<watch_group> group)
    : group_(std::move(group)), loop_(watch_loop::here(group_->source_)),
      time_(common::actor_bridge::here().time()),
      timer_(common::actor_bridge::here().io()) {
  loop_->watchers.push_back(*this);
  group_->watchers_.enter();
}

watcher::~watcher() {
  for (const auto& one : watches_)
    loop_->remove(*this, one);
  loop_->watchers.erase(loop_->watchers.iterator_to(*this));
  group_->watchers_.leave();
}

void watcher::watch(const row_selector& rows, std::size_t tag) {
  loop_->add(*this, rows, nullptr, {}, tag);
}

void watcher::watch(const row_selector& rows, topic_function topic_of,
                    std::string topic, std::size_t tag) {
  loop_->add(*this, rows, topic_of, std::move(topic), tag);
}

void watcher::unwatch(const row_selector& rows) {
  std::erase_if(watches_, [&](const watch_membership& one) {
    if (one.rows->first != rows)
      return false;
    loop_->remove(*this, one);
    return true;
  });
}

void watcher::wake() {
  if (!std::exchange(is_woken_, true))
    timer_.cancel();
}

boost::asio::awaitable<bool> watcher::wait(steady_time until,
                                           http::client_link* client) {
  if (client != nullptr && !is_woken_)
    client->on_gone([this] { timer_.cancel(); });
  while (!is_woken_ && (client == nullptr || !client->gone())
         && now() < until) {
    timer_.expires_after(
        std::min<milliseconds>(until - now(), std::chrono::hours{1}));
    boost::system::error_code cancelled;
    co_await timer_.async_wait(
        boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
  }
  if (client != nullptr)
    client->on_gone({});
  co_return std::exchange(is_woken_, false);
}

void watcher::on_change(const row_change& /*change*/, std::size_t /*tag*/) {
  wake();
}

} // namespace muster::frontend
