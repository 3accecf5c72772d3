#include "tests/sim/sick/faults.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "tests/sim/sick/hosts.hpp"

namespace muster::sim {

namespace {
namespace sick_faults {

using namespace std::chrono_literals;
using fitness::ailment;
using sick::host;

void require(bool holds, const char* broken_rule) {
  if (!holds)
    throw violation{broken_rule};
}

/// A cluster whose groups have leaders. The victim leads the first group.
class trial {
public:
  explicit trial(std::uint64_t seed)
      : chance(seed), cluster(seed % 2 == 0 ? 3 : 5, chance) {
    run(8s + sick::step * std::int64_t(chance.between(0, 200)));
    victim = cluster.leader_of(0);
    require(victim != nullptr, "a healthy group has no leader");
    bystander = &cluster.all[victim->id.value % cluster.all.size()];
    terms_ = cluster.sum_of_terms();
    longest_outage = {};
  }

  void run(milliseconds duration, const std::function<void()>& check = {}) {
    for (const auto end = cluster.now() + duration; cluster.now() < end;) {
      cluster.advance();
      require(2 * count([](const host& node) {
                return node.view.own.steps_aside;
              }) <= std::ssize(cluster.all),
              "a majority steps aside");
      for (const auto written : cluster.last_write)
        longest_outage = std::max(longest_outage, cluster.now() - written);
      if (check)
        check();
    }
  }

  std::ptrdiff_t count(const std::function<bool(const host&)>& matches) const {
    return std::ranges::count_if(cluster.all, [&](const host& node) {
      return !node.is_dead && matches(node);
    });
  }
  void require_same_leaders() const {
    require(cluster.sum_of_terms() == terms_, "an election without a need");
  }
  void require_nobody_aside() const {
    require(count([](const host& node) { return node.view.own.steps_aside; })
                == 0,
            "a node steps aside although that does not help");
  }
  /// No member but `culprit` has ever been unfit.
  void require_innocent_others(const host* culprit) const {
    require(count([culprit](const host& node) {
              return &node != culprit && node.view.changes != 0;
            }) == 0,
            "a healthy node is called unfit");
  }
  void require_aside(const host& node, ailment cause) const {
    require(node.view.own.cause == cause && node.view.own.steps_aside,
            "the sick node does not step aside for the right reason");
    for (const auto& each : node.replicas)
      require(each.core.current_role() != raft::role::leader,
              "the sick node still leads");
    require_innocent_others(&node);
  }
  void require_recovery() {
    run(20s);
    require(count([](const host& node) {
              return node.view.own.cause != ailment::none
                     || std::ranges::any_of(node.view.peers,
                                            &fitness::peer_view::needs_relay);
            }) == 0,
            "a fault is reported after its cause has gone");
  }

  random chance;
  sick::hosts cluster;
  host* victim = nullptr;
  host* bystander = nullptr;
  milliseconds longest_outage{};

private:
  std::uint64_t terms_ = 0;
};

void hung_disk(trial& test) {
  test.victim->sync_duration = test.chance.chance(500'000) ? sick::never : 8s;
  test.run(4s);
  test.run(16s, [&] { test.require_aside(*test.victim, ailment::slow_disk); });
  require(test.longest_outage <= 4s, "a hung disk stops writes for too long");
  test.victim->sync_duration = 5ms;
  test.require_recovery();
}

/// Shared storage stalls a little later for some nodes than for others.
void all_disks_stall(trial& test) {
  test.victim->sync_duration = sick::never;
  test.run(sick::step * std::int64_t(test.chance.between(0, 150)));
  for (auto& node : test.cluster.all)
    node.sync_duration = sick::never;
  test.run(10s, [&] { test.require_nobody_aside(); });
  require(test.victim->view.own.cause == ailment::slow_disk,
          "a hung disk is not reported");
  for (auto& node : test.cluster.all)
    node.sync_duration = 5ms;
  test.run(10s, [&] { test.require_nobody_aside(); });
  test.require_same_leaders();
}

void one_slow_sync(trial& test) {
  test.victim->sync_duration = sick::never;
  test.run(2300ms);
  test.victim->sync_duration = 5ms;
  test.run(10s);
  test.require_innocent_others(nullptr);
  test.require_same_leaders();
}

void flapping_disk(trial& test) {
  for (int round = 0; round < 10; ++round) {
    test.victim->sync_duration = sick::never;
    test.run(4s);
    test.victim->sync_duration = 5ms;
    test.run(12s);
  }
  require(test.victim->view.changes <= 5, "a flapping node keeps returning");
  test.require_innocent_others(test.victim);
}

/// The others are no majority without the slow disk.
void slow_disk_is_needed(trial& test) {
  for (auto& node : test.cluster.all)
    if (&node != test.victim && 2 * test.count([](const host&) {
          return true;
        }) > std::ssize(test.cluster.all) + 1)
      test.cluster.kill(node, true);
  test.run(3s);
  const auto terms = test.cluster.sum_of_terms();
  test.victim->sync_duration = 3s;
  test.run(20s, [&] { test.require_nobody_aside(); });
  require(test.cluster.sum_of_terms() == terms,
          "a leader that cannot be replaced gives up its leadership");
}

using link_set = std::set<std::pair<node_id, node_id>>;

/// The two low bits of `directions` select those of the link.
void add_link(link_set& links, std::pair<node_id, node_id> forward,
              std::uint64_t directions) {
  if ((directions & 1U) != 0)
    links.insert(forward);
  if ((directions & 2U) != 0)
    links.emplace(forward.second, forward.first);
}

void faulty_link(trial& test, link_set& links, milliseconds blamed_after) {
  const std::pair forward{test.victim->id, test.bystander->id};
  add_link(links, forward, test.chance.between(1, 3));
  test.run(blamed_after);
  test.run(10s, [&] {
    for (const auto& node : test.cluster.all)
      for (const auto& peer : node.view.peers)
        require(!peer.is_silent
                    && peer.is_link_faulty
                           == (std::minmax(node.id, peer.id)
                               == std::minmax(forward.first, forward.second)),
                "the wrong link is blamed");
    for (const auto& each : test.bystander->replicas)
      require(test.cluster.now() - each.lag.current_at() < 1s,
              "a broken link leaves a node with old data");
  });
  links.clear();
  test.require_recovery();
  test.require_innocent_others(nullptr);
  test.require_same_leaders();
}

void broken_link(trial& test) {
  faulty_link(test, test.cluster.broken_links, 6s);
}

void lossy_link(trial& test) {
  faulty_link(test, test.cluster.lossy_links, 12s);
}

void lossy_interface(trial& test) {
  // Each round must include a loss that only the others can measure.
  constexpr std::uint64_t incoming = 2;
  const auto directions =
      test.cluster.all.size() == 3 ? incoming : test.chance.between(1, 3);
  for (const auto& node : test.cluster.all)
    add_link(test.cluster.lossy_links, {test.victim->id, node.id}, directions);
  test.run(12s);
  test.run(10s,
           [&] { test.require_aside(*test.victim, ailment::packet_loss); });
  // TCP can stall for seconds on such a link.
  add_link(test.cluster.broken_links, {test.victim->id, test.bystander->id}, 3);
  test.run(5s);
  require(!test.bystander->view.find(test.victim->id)->is_silent,
          "a member counts as lost although a lossy relay reaches it");
  test.cluster.broken_links.clear();
  test.bystander->paused_until = test.cluster.now() + 4s;
  test.run(4s, [&] {
    require(!test.victim->view.find(test.bystander->id)->is_silent,
            "a node that loses packets blames another for its silence");
  });
  test.cluster.lossy_links.clear();
  test.require_recovery();
}

void burst_of_loss(trial& test) {
  for (const auto& node : test.cluster.all)
    add_link(test.cluster.lossy_links, {test.victim->id, node.id}, 3);
  test.run(4s);
  test.cluster.lossy_links.clear();
  test.run(15s);
  test.require_innocent_others(nullptr);
  test.require_same_leaders();
}

void reset_connection(trial& test) {
  for (int round = 0; round < 10; ++round) {
    test.cluster.reset_connection(*test.victim, *test.bystander);
    test.run(550ms);
  }
  test.require_same_leaders();
}

void killed_leader(trial& test) {
  test.cluster.kill(*test.victim, true);
  test.run(5s);
  require(test.longest_outage <= 300ms, "the failover after a kill is slow");
  test.require_innocent_others(nullptr);
}

void powerless_leader(trial& test) {
  test.cluster.kill(*test.victim, false);
  test.run(5s);
  require(test.longest_outage <= 1300ms,
          "the failover after a silent failure is slow");
  require(test.bystander->view.find(test.victim->id)->is_silent,
          "a dead member is not reported");
  test.require_innocent_others(nullptr);
}

void isolate_victim(trial& test) {
  for (const auto& node : test.cluster.all) {
    test.cluster.broken_links.emplace(node.id, test.victim->id);
    test.cluster.broken_links.emplace(test.victim->id, node.id);
  }
}

void flapping_interface(trial& test) {
  for (int round = 0; round < 5; ++round) {
    isolate_victim(test);
    test.run(2s);
    test.cluster.broken_links.clear();
    test.run(3s);
    if (round < 2)
      test.require_nobody_aside();
    else
      test.require_aside(*test.victim, ailment::unstable_network);
  }
  test.run(90s);
  test.require_recovery();
}

void isolated_node(trial& test) {
  isolate_victim(test);
  test.run(5s);
  test.run(10s, [&] {
    require(test.victim->view.own.cause == ailment::isolated
                && test.victim->view.may_be_cut_off,
            "an isolated node does not know it");
  });
  test.cluster.broken_links.clear();
  test.run(3s, [&] {
    test.require_nobody_aside();
    require(std::ranges::none_of(test.victim->view.peers,
                                 &fitness::peer_view::is_silent),
            "a node that was isolated blames the others");
  });
  test.require_recovery();
  test.require_innocent_others(test.victim);
}

/// As with a small MTU.
void follower_gets_no_entries(trial& test) {
  test.bystander->loses_entries = true;
  test.run(9s);
  test.require_aside(*test.bystander, ailment::apply_lag);
  test.bystander->loses_entries = false;
  test.require_recovery();
}

void one_pause(trial& test) {
  test.bystander->paused_until = test.cluster.now() + 10s;
  test.run(20s, [&] {
    require(test.bystander->view.own.unreached.empty(),
            "a paused node blames the others");
  });
  test.require_innocent_others(nullptr);
}

void repeated_pauses(trial& test) {
  for (int round = 0; round < 4; ++round) {
    test.victim->paused_until = test.cluster.now() + 1500ms;
    test.run(round < 2 ? 4s : 8s);
    if (round > 0)
      test.require_aside(*test.victim, ailment::pauses);
  }
}

void require_clock_error(const trial& test, milliseconds expected) {
  const auto is_off = [&](const host& node) {
    const auto time =
        fitness::corrected_time(test.cluster.true_time() + node.clock_error,
                                test.cluster.now(), node.view.clock_offset);
    return std::chrono::abs(time - test.cluster.true_time() - expected) >= 1s;
  };
  require(test.count(is_off) == 0, "a node does not use the majority's time");
}

/// Too few members with a correct clock are running to agree on the time.
void restart_with_wrong_clock(trial& test) {
  auto& nodes = test.cluster.all;
  for (auto index = nodes.size() / 2 + 1; index < nodes.size(); ++index)
    nodes[index].is_dead = true;
  test.run(2s);
  nodes[0].clock_error = -960h;
  nodes[0].monitor = fitness::monitor(nodes[0].id, {});
  test.run(2s);
  require_clock_error(test, 0ms);
  nodes[0].clock_error = 960h;
  // No report of the earlier processes may be left on the way.
  for (int round = 0; round < 20; ++round) {
    for (auto& node : nodes)
      node.monitor = fitness::monitor(node.id, {});
    test.run(100ms);
  }
  test.run(2s);
  require(!nodes[1].view.own.agreed_time, "a minority agrees on the time");
  require_clock_error(test, 0ms);
}

void wrong_clock(trial& test) {
  const milliseconds error = test.chance.chance(500'000) ? 960h : -960h;
  test.victim->clock_error = error;
  test.run(5s, [&] { require_clock_error(test, 0ms); });
  // When all clocks are set, that is the time.
  for (auto& node : test.cluster.all)
    node.clock_error = error;
  test.run(2s);
  require_clock_error(test, error);
  test.require_innocent_others(nullptr);
}

constexpr void (*faults[])(trial&) = {
    hung_disk,           all_disks_stall,
    one_slow_sync,       flapping_disk,
    slow_disk_is_needed, broken_link,
    reset_connection,    killed_leader,
    powerless_leader,    isolated_node,
    one_pause,           repeated_pauses,
    wrong_clock,         follower_gets_no_entries,
    flapping_interface,  restart_with_wrong_clock,
    lossy_link,          lossy_interface,
    burst_of_loss};
static_assert(2 * std::size(faults) == sick_seeds_per_round);

} // namespace sick_faults
} // namespace

report run_sick(std::uint64_t seed) {
  report result;
  result.seed = seed;
  try {
    sick_faults::trial test(seed);
    sick_faults::faults[seed / 2 % std::size(sick_faults::faults)](test);
    result.acknowledged = test.cluster.writes;
    result.leaders = test.cluster.sum_of_terms();
  } catch (const violation& broken) {
    result.violation = broken.what;
  }
  return result;
}

} // namespace muster::sim
