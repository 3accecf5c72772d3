#include "storage/rocksdb/damage_notes.hpp"

#include <utility>

namespace muster::storage {

void damage_notes::suspect(database which, const error& why,
                           std::optional<partition_id> group) {
  {
    const std::lock_guard lock{mutex_};
    if (group && state_.unreadable.contains(*group))
      return;
    auto& current = conditions_[std::to_underlying(which)];
    if (current == condition::sound) {
      current = condition::suspected;
      state_.cause = why.message;
      ++state_.found;
    } else if (current == condition::damaged && group) {
      state_.unreadable.insert(*group);
    } else {
      return;
    }
  }
  notify();
}

void damage_notes::record(const std::string& cause) {
  {
    const std::lock_guard lock{mutex_};
    state_.cause = cause;
    ++state_.found;
  }
  notify();
}

void damage_notes::resume(const std::string& cause) {
  const std::lock_guard lock{mutex_};
  if (state_.cause.empty())
    state_.cause = cause;
}

void damage_notes::halt(partition_id group, const error& why) {
  {
    const std::lock_guard lock{mutex_};
    // A halt is usually the consequence of a finding that is under repair.
    const bool is_explained =
        conditions_ != decltype(conditions_){} || !state_.unreadable.empty()
        || !state_.halted.empty() || !state_.kept_in.empty();
    state_.halted.insert(group);
    if (!is_explained) {
      state_.cause = why.message;
      ++state_.found;
    }
  }
  notify();
}

void damage_notes::set_fatal(const error& why) {
  {
    const std::lock_guard lock{mutex_};
    state_.fatal = why;
    state_.cause = why.message;
  }
  notify();
}

damage_notes::condition damage_notes::of(database which) const {
  const std::lock_guard lock{mutex_};
  return conditions_[std::to_underlying(which)];
}

void damage_notes::set(database which, condition now) {
  const std::lock_guard lock{mutex_};
  conditions_[std::to_underlying(which)] = now;
}

bool damage_notes::is_unreadable(partition_id group) const {
  const std::lock_guard lock{mutex_};
  return state_.unreadable.contains(group);
}

void damage_notes::set_unreadable(cluster::partition_set groups) {
  const std::lock_guard lock{mutex_};
  state_.unreadable = std::move(groups);
}

void damage_notes::replaced(partition_id group, bool is_dropped) {
  const std::lock_guard lock{mutex_};
  state_.unreadable.erase(group);
  if (is_dropped)
    state_.halted.erase(group);
}

void damage_notes::set_kept_in(std::string folder) {
  const std::lock_guard lock{mutex_};
  state_.kept_in = std::move(folder);
}

cluster::damage_state damage_notes::state() const {
  const std::lock_guard lock{mutex_};
  auto out = state_;
  out.has_damaged_files = conditions_ != decltype(conditions_){};
  return out;
}

void damage_notes::listen(std::function<void()> notify) {
  const std::lock_guard lock{listener_mutex_};
  listener_ = std::move(notify);
}

void damage_notes::notify() {
  const std::lock_guard lock{listener_mutex_};
  if (listener_)
    listener_();
}

} // namespace muster::storage
