// A forwarded write is applied at most once, however it is retried.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <vector>

#include "actors/core/raft/bound_writes.hpp"

using namespace muster;

namespace {
namespace bound_writes_test {

/// A follower, its changing leaders, and a network that loses and reorders.
class simulated_group {
public:
  explicit simulated_group(std::uint64_t seed) : random_(seed) {}

  void step() {
    const auto action = random_() % 100;
    if (action < 10)
      bind(++writes_);
    else if (action < 25)
      retry();
    else if (action < 55)
      deliver();
    else if (action < 70)
      committed_ = std::min(committed_ + 1 + random_() % 3, log_.size());
    else if (action < 73)
      elect();
    else if (action < 74)
      watched_since_ = applied_ = committed_; // a snapshot
    else if (action < 75 && !tickets_.empty())
      give_up();
    else
      apply();
  }

  /// Returns how often the most frequent write is in the log.
  std::size_t most_repetitions() const {
    std::map<int, std::size_t> counts;
    std::size_t most = 0;
    for (const auto& each : log_)
      most = std::max(most, each.write != 0 ? ++counts[each.write] : 0);
    return most;
  }

  std::size_t proven_lost = 0;
  std::size_t repetitions_refused = 0;

private:
  struct attempt {
    int write = 0; ///< 0 in the first entry of a leader
    term_id term{};
    std::uint64_t ticket = 0;
    std::uint64_t oldest_ticket = 0;
  };

  void send(int write) {
    in_flight_.push_back(
        {write, known_term_, tickets_.at(write), follower_.oldest_ticket()});
  }
  void bind(int write) {
    tickets_[write] = ++last_ticket_;
    follower_.bind(last_ticket_, write, known_term_, log_index{applied_});
    send(write);
  }
  void retry() {
    for (const auto& [write, ticket] : tickets_)
      if (random_() % 3 == 0 && follower_.repeat(ticket, known_term_))
        send(write);
  }
  void give_up() {
    follower_.take(tickets_.begin()->second);
    tickets_.erase(tickets_.begin());
  }
  void deliver() {
    if (in_flight_.empty())
      return;
    std::swap(in_flight_[random_() % in_flight_.size()], in_flight_.back());
    const auto call = in_flight_.back();
    in_flight_.pop_back();
    if (random_() % 8 == 0)
      return;
    if (call.term != term_ || random_() % 8 == 0) {
      if (follower_.refuse(call.ticket))
        bind(call.write);
    } else if (leader_.is_new(term_, 1, call.ticket)) {
      leader_.add(term_, 1, call.ticket, call.oldest_ticket);
      log_.push_back(call);
    } else {
      ++repetitions_refused;
    }
  }
  /// The new leader has some of the entries that are not committed.
  void elect() {
    log_.resize(committed_ + random_() % (log_.size() - committed_ + 1));
    term_ = term_.next();
    log_.push_back({.term = term_});
  }
  void apply() {
    known_term_ = term_;
    if (applied_ == committed_)
      return;
    const auto entry = log_[applied_++];
    tickets_.erase(follower_.take(entry.ticket));
    for (const auto write :
         follower_.take_lost(entry.term, log_index{watched_since_})) {
      ++proven_lost;
      bind(write);
    }
  }

  std::mt19937_64 random_;
  raft::bound_writes<int> follower_;
  raft::appended_tickets leader_;
  std::map<int, std::uint64_t> tickets_; ///< of the writes that are bound
  std::vector<attempt> in_flight_;
  std::vector<attempt> log_;
  term_id term_{1};
  term_id known_term_{1};
  std::size_t committed_ = 0;
  std::size_t applied_ = 0;
  std::size_t watched_since_ = 0;
  std::uint64_t last_ticket_ = 0;
  int writes_ = 0;
};

} // namespace bound_writes_test
} // namespace

TEST_CASE("bound writes: no order of events appends a write twice") {
  std::size_t proven_lost = 0;
  std::size_t repetitions_refused = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    bound_writes_test::simulated_group group(seed);
    for (int step = 0; step < 600; ++step)
      group.step();
    CHECK_MESSAGE(group.most_repetitions() == 1, "seed " << seed);
    proven_lost += group.proven_lost;
    repetitions_refused += group.repetitions_refused;
  }
  CHECK(proven_lost > 100);
  CHECK(repetitions_refused > 100);
}
