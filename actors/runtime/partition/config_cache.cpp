#include "actors/runtime/partition/config_cache.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"

namespace muster::runtime {

namespace {

/// The feed normally follows a write within a round trip. It takes seconds if
/// its member has failed, or runs a version that reports only changes.
constexpr milliseconds feed_catch_up_timeout{50};

} // namespace

void config_cache::load(reader waiter) {
  ++readers_;
  route(std::move(waiter));
}

/// A floor only falls when it is corrected, and the old value is then void.
bool config_cache::accepts(const reader& waiter, log_index current_upto) const {
  return std::min(waiter.floor, view_.floor()) <= current_upto;
}

void config_cache::respond(const reader& waiter,
                           const config_snapshot_ptr& snapshot) {
  --readers_;
  waiter.to->deliver(api::config_loaded{snapshot});
}

void config_cache::route(reader waiter) {
  const auto copy =
      position_ ? index_.find_copy(waiter.request.key.view(), *position_)
                : std::nullopt;
  if (!copy)
    read_remotely(std::move(waiter));
  else if (accepts(waiter, std::max(position_->index(), copy->read_at)))
    respond(waiter, copy->snapshot);
  else
    awaiting_feed_.push_back(std::move(waiter));
}

void config_cache::read_remotely(reader waiter) {
  const auto [at, is_new] = in_flight_.try_emplace(waiter.request.key);
  auto& read = at->second;
  read.readers.push_back(waiter);
  if (!is_new)
    return;
  read.run = position_;
  if (position_)
    read.cacheable_from = position_->index();
  fetch_(waiter);
}

void config_cache::fetched(const config_key& key, log_index read_at,
                           const config_snapshot_ptr& snapshot) {
  auto read = std::move(in_flight_.extract(key).mapped());
  auto current_upto = read_at;
  if (position_ && read.run == position_ && read.cacheable_from <= read_at) {
    index_.publish_copy(key, {snapshot, read_at}, position_);
    has_copies_ = true;
    current_upto = std::max(read_at, position_->index());
  }
  for (auto& one : read.readers)
    if (accepts(one, current_upto))
      respond(one, snapshot);
    else
      route(std::move(one));
}

void config_cache::failed(const config_key& key, const error& why,
                          steady_time now) {
  for (auto& one : cancel(key))
    if (now < one.deadline)
      load(std::move(one));
    else
      one.to->fail(why);
}

std::vector<config_cache::reader> config_cache::cancel(const config_key& key) {
  auto out = std::move(in_flight_.extract(key).mapped().readers);
  readers_ -= out.size();
  return out;
}

void config_cache::follow(std::optional<log_index> asked, log_index upto,
                          const std::vector<watch::fed_change>& changes) {
  if (!position_ || !asked || position_->index() < *asked) {
    reset();
    position_ = std::make_shared<cluster::feed_position>(view_, upto);
  }
  for (const auto& each : changes) {
    const auto* config = std::get_if<model::config_changed>(&each.what);
    if (config == nullptr)
      continue;
    index_.evict_copy(config->key.view(), each.at);
    if (const auto read = in_flight_.find(config->key);
        read != in_flight_.end())
      read->second.cacheable_from =
          std::max(read->second.cacheable_from, each.at);
  }
  position_->advance(upto);
  for (auto& one : std::exchange(awaiting_feed_, {}))
    route(std::move(one));
}

void config_cache::reset() {
  const auto ended = std::exchange(position_, nullptr);
  if (ended)
    ended->end();
  if (std::exchange(has_copies_, false))
    index_.drop_copies(*ended);
}

void config_cache::tick(steady_time now) {
  for (auto& one : std::exchange(awaiting_feed_, {}))
    if (now - one.arrived < feed_catch_up_timeout)
      awaiting_feed_.push_back(std::move(one));
    else
      read_remotely(std::move(one));
}

} // namespace muster::runtime
