#include "protocols/base/limits/send_budget.hpp"

#include <algorithm>

namespace muster::common {

void unsent_memory::add_shared(const std::string& buffer) {
  const buffer_id id{reinterpret_cast<std::uintptr_t>(&buffer),
                     buffer.capacity()};
  const auto at = std::ranges::lower_bound(shared_, id);
  if (at == shared_.end() || *at != id)
    shared_.insert(at, id);
}

std::size_t unsent_memory::total() const noexcept {
  auto sum = own_;
  for (const auto& id : shared_)
    sum += id.second;
  return sum;
}

void send_budget::replace(claim& holder, unsent_memory now) {
  const std::lock_guard lock(mutex_);
  if (holder.is_evicted_)
    return;
  if (!holder.is_listed_) {
    holder.place_ = by_progress_.insert(by_progress_.end(), &holder);
    holder.is_listed_ = true;
  }
  held_ += counted(now.own_);
  for (const auto& id : now.shared_)
    if (++references_[id] == 1)
      held_ += counted(id.second);
  subtract(std::exchange(holder.memory_, std::move(now)));
  while (held_ > max() && by_progress_.size() > 1) {
    auto& slowest = *by_progress_.front();
    unlist(slowest);
    slowest.is_evicted_ = true;
    count_eviction();
    slowest.on_evicted_();
  }
  settle_permits();
}

void send_budget::move_to_back(claim& holder) {
  const std::lock_guard lock(mutex_);
  if (holder.is_listed_)
    by_progress_.splice(by_progress_.end(), by_progress_, holder.place_);
}

void send_budget::remove(claim& holder) noexcept {
  const std::lock_guard lock(mutex_);
  if (!holder.is_listed_)
    return;
  unlist(holder);
  settle_permits();
}

/// A response of any size can be sent, and leaves room for other clients.
std::size_t send_budget::counted(std::size_t bytes) const noexcept {
  return std::min(bytes, max() / 2);
}

void send_budget::unlist(claim& holder) noexcept {
  by_progress_.erase(holder.place_);
  holder.is_listed_ = false;
  subtract(std::exchange(holder.memory_, {}));
}

void send_budget::subtract(const unsent_memory& memory) noexcept {
  held_ -= counted(memory.own_);
  for (const auto& id : memory.shared_) {
    const auto found = references_.find(id);
    if (--found->second == 0) {
      held_ -= counted(id.second);
      references_.erase(found);
    }
  }
}

void send_budget::settle_permits() noexcept {
  const auto wanted = std::min(held_, max());
  if (const auto taken = in_use(); wanted > taken)
    bytes_.take(wanted - taken);
  else
    bytes_.give(taken - wanted);
}

} // namespace muster::common
