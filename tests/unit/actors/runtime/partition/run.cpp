// The faults of a run, and the checks at its end.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/actors/runtime/partition/node.hpp"
#include "tests/unit/actors/runtime/partition/world.hpp"

namespace muster::test {

namespace {

constexpr milliseconds trouble_for{25'000};
/// Then all is well: more than watchers wait for what others tell.
constexpr milliseconds calm_for{20'000};

} // namespace

void view_world::trouble() {
  auto& n = *chance_.pick(nodes_);
  const auto count = [this](stage s) {
    return std::ranges::count_if(
        nodes_, [s](const auto& each) { return each->now == s; });
  };
  if (chance_.chance(30'000) && n.now == stage::held && count(stage::held) > 2)
    leave(n);
  if (chance_.chance(60'000) && n.now == stage::none)
    come(n);
  if (faults_.proxies_die && chance_.chance(20'000)
      && n.handles.proxies[1].load())
    kill_proxy(n);
  if (faults_.workers_die && chance_.chance(4'000)
      && n.handles.workers[0].load())
    kill_worker(n);
  if (faults_.servers_die && chance_.chance(4'000))
    replace_server(n);
  if (faults_.actors_stall && chance_.chance(3'000)) {
    const auto until = time_.gone + milliseconds{chance_.between(100, 9'000)};
    if (const auto worker = n.handles.workers[0].load();
        worker && chance_.chance(500'000))
      stalled_[worker.address()] = until;
    else if (const auto proxy = n.handles.proxies[1].load())
      stalled_[proxy.address()] = until;
  }
  if (faults_.loss > 0 && chance_.chance(8'000)) {
    n.cut_off = true;
    at(milliseconds{chance_.between(100, 4'000)}, [&n] { n.cut_off = false; });
  }
}

void view_world::check_end() {
  const auto is_absent = [this](const name& what, std::uint64_t revision) {
    return revision == 0 || removals_[what].contains(revision);
  };
  for (const auto& n : nodes_)
    for (const auto& [what, indexes] : changes_)
      if (n->known[what] != indexes.back()
          && !(is_absent(what, n->known[what])
               && is_absent(what, indexes.back())))
        fault("watchers on node " + std::to_string(n->id.value) + " know "
              + what + " of " + std::to_string(n->known[what]) + ", not of "
              + std::to_string(indexes.back()));
}

void view_world::check_cache() {
  const auto remote_reads = [](const node& n) {
    return n.handles.figures.partitions[1].remote_config_reads.get();
  };
  std::vector<std::pair<node*, std::uint64_t>> proxies;
  for (const auto& n : nodes_)
    if (n->now == stage::none)
      proxies.emplace_back(n.get(), 0);
  for (const auto& [n, _] : proxies)
    read(*n, "a", [](auto) {});
  run_for(milliseconds{2'000});
  for (auto& [n, before] : proxies)
    before = remote_reads(*n);
  const auto changed = commit(change_of("a", false));
  for (int round = 0; round < 60; ++round) {
    for (const auto& [n, _] : proxies)
      read(*n, "a", [](auto) {});
    run_for(milliseconds{50});
  }
  for (const auto& [n, before] : proxies) {
    if (const auto count = remote_reads(*n) - before; count != 1)
      fault("one change cost " + std::to_string(count) + " remote reads");
    n->cut_off = true;
    read(*n, "unknown", [this](auto found) {
      if (found)
        fault("a node that is cut off reports an unknown config as absent");
    });
  }
  run_for(2 * local_wait);
  for (const auto& [n, _] : proxies)
    if (const auto found = n->configs.find(key_of("a").view());
        !found || !*found || (*found)->revision != changed.value)
      fault("a node that is cut off does not serve its cached config");
}

/// Nothing changes, so the feed holds back its first response.
void view_world::check_cache_after_departure() {
  auto& n = **std::ranges::find_if(
      nodes_, [](const auto& each) { return each->now == stage::held; });
  const auto& remote_reads =
      n.handles.figures.partitions[1].remote_config_reads;
  leave(n);
  while (!n.answers_at_once && fault_.empty())
    run_for(milliseconds{10});
  const auto before = remote_reads.get();
  for (int round = 0; round < 60; ++round) {
    read(n, "a", [](auto) {});
    run_for(milliseconds{50});
  }
  if (const auto count = remote_reads.get() - before; count != 1)
    fault("a replica's departure cost " + std::to_string(count)
          + " remote reads");
}

void view_world::run_for(milliseconds span) {
  for (const auto end = time_.gone + span;
       time_.gone < end && fault_.empty();) {
    step();
    if (time_.gone < members_at_)
      continue;
    members_at_ = time_.gone + milliseconds{chance_.between(50, 500)};
    tell_members();
  }
}

std::string view_world::run() {
  while (time_.gone < trouble_for && fault_.empty()) {
    run_for(milliseconds{1});
    trouble();
    for (auto n = chance_.between(0, 2); n > 0; --n)
      read(*chance_.pick(nodes_), chance_.pick(names), [](auto) {});
    if (chance_.chance(100'000))
      write(*chance_.pick(nodes_), chance_.pick(names));
  }
  healed_ = true;
  faults_.loss = 0;
  stalled_.clear();
  for (const auto& n : nodes_)
    n->cut_off = false;
  run_for(calm_for);
  if (fault_.empty())
    check_end();
  if (fault_.empty())
    check_cache();
  if (fault_.empty())
    check_cache_after_departure();
  return fault_;
}

} // namespace muster::test
