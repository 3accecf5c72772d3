#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "protocols/base/async/running_clock.hpp"
#include "protocols/base/limits/overload.hpp"

namespace muster::common {

/// Whom a task belongs to.
struct turn_owner {
  /// Callers get equal shares of the time.
  std::size_t caller = 0;
  /// A hash that orders the connections of a caller.
  std::uint32_t rank = 0;
};

/// Decides which waiting task of an event loop runs next.
///
/// Callers share the loop by the time that their tasks take (start-time fair
/// queueing). A caller's tasks run in the order of arrival while they are
/// young. Under overload that order would make all of them late. So half of the
/// caller's time then goes to the connections with the best ranks, which keep
/// getting timely responses. The other half goes to the oldest task, so that no
/// connection starves. The best rank rotates, and equal ranks keep their order.
///
/// The owner supplies the time. The class is not thread-safe.
class turn_queue {
public:
  using time_point = running_clock::time_point;
  using duration = running_clock::duration;
  using task = std::move_only_function<void(const turn_delay&)>;

  struct turn {
    task run;
    turn_delay delay;
  };

  void push(turn_owner owner, task work, time_point now);
  /// Takes the next task. There may be none even if the queue is not idle.
  std::optional<turn> pop(time_point now);
  /// Reports how long the task that `pop` has just returned took.
  void charge(duration cost);

  bool is_idle() const noexcept { return lanes_.empty(); }
  std::size_t tasks_of(std::size_t caller) const {
    const auto found = lanes_.find(caller);
    return found != lanes_.end() ? found->second.by_age.size() : 0;
  }

private:
  struct entry {
    task work;
    duration since;
    std::uint32_t rank;
  };
  /// The tasks of one caller, by their sequence numbers.
  struct lane {
    std::map<std::uint64_t, entry> by_age;
    /// The tasks that are no longer young.
    std::set<std::pair<std::uint32_t, std::uint64_t>> by_rank;
    std::uint64_t first_young = 0;
    duration backlog_since{};
    /// While it is positive, the best rank is next.
    duration rank_credit{};
  };
  enum class choice : std::uint8_t { young, oldest, best_rank };

  std::uint64_t choose(lane& tasks);

  std::unordered_map<std::size_t, lane> lanes_;
  /// The callers in `lanes_`, by the virtual time of their next turn.
  std::multimap<duration, std::size_t> order_;
  duration virtual_time_{};
  std::uint64_t next_sequence_ = 0;
  choice last_choice_ = choice::young;
  running_clock clock_;
};

} // namespace muster::common
