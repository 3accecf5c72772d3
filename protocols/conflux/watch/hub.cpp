#include "protocols/conflux/watch/hub.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace muster::conflux {

std::size_t hub::watchers() const {
  const std::lock_guard held(lock_);
  return watchers_;
}

bool hub::is_watched(std::string_view key) const {
  const std::lock_guard held(lock_);
  return by_key_.contains(key);
}

void hub::tell(notice what) {
  const std::lock_guard held(lock_);
  const auto found = by_key_.find(what.key);
  if (found == by_key_.end())
    return;
  auto& to = found->second;
  if (what.revision != 0 && what.revision <= to.revision)
    return;
  to.revision = std::max(to.revision, what.revision);
  const auto shared = std::make_shared<const notice>(std::move(what));
  for (auto* one : to.all)
    one->push(shared);
}

void hub::lose_track() {
  const std::lock_guard held(lock_);
  for (auto& [key, to] : by_key_)
    to.revision = 0;
  for (auto* one : present_) {
    for (auto& [key, has_lost] : one->keys_)
      has_lost = true;
    one->has_lost_ = true;
    one->ring();
  }
}

void hub::stop() {
  const std::lock_guard held(lock_);
  is_stopped_ = true;
  for (auto* one : present_)
    one->ring();
}

void hub::wait_empty(std::chrono::milliseconds at_most) {
  std::unique_lock held(lock_);
  emptied_.wait_for(held, at_most, [this] { return present_.empty(); });
}

bool hub::is_stopped() const {
  const std::lock_guard held(lock_);
  return is_stopped_;
}

hub::watcher::watcher(std::shared_ptr<hub> at, std::function<void()> wake)
    : at_(std::move(at)), wake_(std::move(wake)) {
  const std::lock_guard held(at_->lock_);
  at_->present_.insert(this);
}

hub::watcher::~watcher() {
  const std::lock_guard held(at_->lock_);
  for (const auto& [key, has_lost] : keys_)
    leave(key);
  if (!keys_.empty())
    --at_->watchers_;
  at_->present_.erase(this);
  if (at_->present_.empty())
    at_->emptied_.notify_all();
}

result<void> hub::watcher::add(std::span<const std::string> keys) {
  std::set<std::string> fresh(keys.begin(), keys.end());
  const std::lock_guard held(at_->lock_);
  std::erase_if(fresh, [&](const auto& key) { return keys_.contains(key); });
  const auto& limits = at_->limits_;
  if (keys_.size() + fresh.size() > limits.keys)
    return fail(errc::resource_exhausted, "a stream can watch at most "
                                              + std::to_string(limits.keys)
                                              + " configs");
  if (at_->keys_ + fresh.size() > limits.keys_in_all)
    return fail(errc::unavailable,
                "this node has too many watches; retry on another node");
  if (keys_.empty() && !fresh.empty())
    ++at_->watchers_;
  at_->keys_ += fresh.size();
  for (const auto& key : fresh) {
    keys_.emplace(key, false);
    at_->by_key_[key].all.insert(this);
  }
  return {};
}

void hub::watcher::remove(std::span<const std::string> keys) {
  const std::lock_guard held(at_->lock_);
  for (const auto& key : keys) {
    if (keys_.erase(key) == 0)
      continue;
    leave(key);
    if (keys_.empty())
      --at_->watchers_;
  }
  std::erase_if(waiting_,
                [&](const auto& one) { return !keys_.contains(one->key); });
}

std::vector<std::string> hub::watcher::keys() const {
  // Only its own thread changes which keys there are.
  std::vector<std::string> out;
  out.reserve(keys_.size());
  for (const auto& each : keys_)
    out.push_back(each.first);
  return out;
}

std::vector<notice_ptr> hub::watcher::take() {
  const std::lock_guard held(at_->lock_);
  is_woken_ = false;
  auto kept = std::exchange(waiting_, {});
  if (!std::exchange(has_lost_, false))
    return kept;
  std::vector<notice_ptr> out;
  for (auto& [key, has_lost] : keys_)
    if (std::exchange(has_lost, false))
      out.push_back(
          std::make_shared<const notice>(notice{notice::kind::lagged, key}));
  out.insert(out.end(), kept.begin(), kept.end());
  return out;
}

void hub::watcher::push(const notice_ptr& what) {
  if (waiting_.size() >= at_->limits_.kept) {
    keys_.find(waiting_.front()->key)->second = true;
    has_lost_ = true;
    waiting_.erase(waiting_.begin());
  }
  waiting_.push_back(what);
  ring();
}

void hub::watcher::ring() {
  if (!std::exchange(is_woken_, true))
    wake_();
}

void hub::watcher::leave(const std::string& key) {
  const auto found = at_->by_key_.find(key);
  found->second.all.erase(this);
  if (found->second.all.empty())
    at_->by_key_.erase(found);
  --at_->keys_;
}

} // namespace muster::conflux
