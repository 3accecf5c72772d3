#include "protocols/base/async/turn_queue.hpp"

#include <chrono>
#include <limits>

namespace muster::common {

namespace {

/// No task overtakes another before it has waited this long. That keeps a few
/// connections from using all of the time, and lets each collect calls for one
/// read and one write.
constexpr milliseconds youth{400};
/// Every connection has the best rank once in this period. A short one would
/// spend the time of the best ranks on the backlogs of newly admitted ones.
constexpr milliseconds rank_rotation{300'000};

std::uint32_t best_rank_at(turn_queue::duration elapsed) {
  const auto phase = std::chrono::floor<milliseconds>(elapsed) % rank_rotation;
  return static_cast<std::uint32_t>(phase.count()
                                    * std::numeric_limits<std::uint32_t>::max()
                                    / rank_rotation.count());
}

} // namespace

void turn_queue::push(turn_owner owner, task work, time_point now) {
  clock_.advance(now);
  const auto [found, is_new] = lanes_.try_emplace(owner.caller);
  if (is_new) {
    found->second.backlog_since = clock_.elapsed();
    order_.emplace(virtual_time_, owner.caller);
  }
  found->second.by_age.emplace(
      next_sequence_++, entry{std::move(work), clock_.elapsed(), owner.rank});
}

/// A caller keeps its place until its next turn is due, even without a task.
/// Otherwise one that sends its requests one by one would never be charged.
std::optional<turn_queue::turn> turn_queue::pop(time_point now) {
  clock_.advance(now);
  for (; !order_.empty(); order_.erase(order_.begin())) {
    const auto [due, caller] = *order_.begin();
    virtual_time_ = due;
    auto& tasks = lanes_.at(caller);
    if (tasks.by_age.empty()) {
      lanes_.erase(caller);
      continue;
    }
    auto chosen = tasks.by_age.extract(choose(tasks));
    tasks.by_rank.erase({chosen.mapped().rank, chosen.key()});
    return turn{std::move(chosen.mapped().work),
                {.waited = clock_.elapsed() - chosen.mapped().since,
                 .backlog = clock_.elapsed() - tasks.backlog_since}};
  }
  return std::nullopt;
}

std::uint64_t turn_queue::choose(lane& tasks) {
  for (auto next = tasks.by_age.lower_bound(tasks.first_young);
       next != tasks.by_age.end()
       && clock_.elapsed() - next->second.since >= youth;
       ++next) {
    tasks.by_rank.emplace(next->second.rank, next->first);
    tasks.first_young = next->first + 1;
  }
  if (tasks.by_rank.empty() || tasks.rank_credit <= duration::zero()) {
    last_choice_ = tasks.by_rank.empty() ? choice::young : choice::oldest;
    return tasks.by_age.begin()->first;
  }
  last_choice_ = choice::best_rank;
  const auto best =
      tasks.by_rank.lower_bound({best_rank_at(clock_.elapsed()), 0});
  return (best != tasks.by_rank.end() ? best : tasks.by_rank.begin())->second;
}

/// The task's caller is still the first, because new callers line up behind it.
void turn_queue::charge(duration cost) {
  auto served = order_.extract(order_.begin());
  if (last_choice_ != choice::young)
    lanes_.at(served.mapped()).rank_credit +=
        last_choice_ == choice::oldest ? cost : -cost;
  served.key() += cost;
  order_.insert(std::move(served));
}

} // namespace muster::common
