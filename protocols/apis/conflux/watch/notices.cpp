#include "protocols/apis/conflux/watch/notices.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace muster::conflux {

notice_queue::notice_queue(std::shared_ptr<watch_limits> limits)
    : limits_(std::move(limits)) {}

notice_queue::~notice_queue() {
  limits_->keys_in_all.give(keys_.size());
  if (!keys_.empty())
    --limits_->subscribers;
}

result<void> notice_queue::add(std::span<const std::string> keys) {
  std::set<std::string> fresh(keys.begin(), keys.end());
  std::erase_if(fresh, [&](const auto& key) { return keys_.contains(key); });
  if (keys_.size() + fresh.size() > limits_->keys)
    return fail(errc::resource_exhausted, "a stream can watch at most "
                                              + std::to_string(limits_->keys)
                                              + " configs");
  if (!limits_->keys_in_all.take(fresh.size()))
    return fail(errc::unavailable,
                "this node has too many watches; retry on another node");
  if (keys_.empty() && !fresh.empty())
    ++limits_->subscribers;
  for (const auto& key : fresh)
    keys_.try_emplace(key);
  return {};
}

void notice_queue::remove(std::span<const std::string> keys) {
  for (const auto& key : keys) {
    if (keys_.erase(key) == 0)
      continue;
    limits_->keys_in_all.give();
    if (keys_.empty())
      --limits_->subscribers;
  }
  std::erase_if(waiting_,
                [&](const auto& one) { return !keys_.contains(one->key); });
}

std::vector<std::string> notice_queue::keys() const {
  std::vector<std::string> out;
  out.reserve(keys_.size());
  for (const auto& each : keys_)
    out.push_back(each.first);
  return out;
}

void notice_queue::push(const notice_ptr& change) {
  const auto found = keys_.find(change->key);
  if (found == keys_.end())
    return;
  auto& state = found->second;
  if (change->what == notice::kind::lagged) {
    state = {.revision = 0, .has_lost = true};
    has_lost_ = true;
    return;
  }
  if (change->revision != 0 && change->revision <= state.revision)
    return;
  state.revision = std::max(state.revision, change->revision);
  if (waiting_.size() >= watch_limits::kept) {
    keys_.find(waiting_.front()->key)->second.has_lost = true;
    has_lost_ = true;
    waiting_.erase(waiting_.begin());
  }
  waiting_.push_back(change);
}

std::vector<notice_ptr> notice_queue::take() {
  auto kept = std::exchange(waiting_, {});
  if (!std::exchange(has_lost_, false))
    return kept;
  std::vector<notice_ptr> out;
  for (auto& [key, state] : keys_)
    if (std::exchange(state.has_lost, false))
      out.push_back(
          std::make_shared<const notice>(notice{notice::kind::lagged, key}));
  out.insert(out.end(), kept.begin(), kept.end());
  return out;
}

} // namespace muster::conflux
