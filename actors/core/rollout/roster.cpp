#include "actors/core/rollout/roster.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::rollout {

namespace {
namespace choosing {

using std::to_string;
using wire::Step;

/// These bound the roster's size if many processes share one address.
constexpr std::size_t instances_per_client_max = 16;
constexpr std::size_t programs_per_client_max = 4;

/// The processes that have one key.
struct client {
  std::string_view key = {};
  std::string_view zone = {};
  std::set<std::uint64_t> processes = {};
  std::vector<const observed_instance*> instances = {};
  std::uint32_t listeners = 0;
  std::set<std::uint64_t> programs = {}; ///< of the listeners
  std::uint64_t rank = 0;
  bool can_be_judged = false;
};
using client_list = std::vector<client>;

client_list clients_in(const observation& seen) {
  std::unordered_map<std::string_view, client> by_key;
  for (const auto& reader : seen.readers.readers()) {
    auto& one = by_key[reader.key()];
    one.key = reader.key();
    one.zone = std::max<std::string_view>(one.zone, reader.zone());
    one.processes.insert(reader.process());
    one.listeners += reader.confirmations();
    if (reader.confirmations() != 0
        && one.programs.size() < programs_per_client_max)
      one.programs.insert(reader.program());
  }
  std::unordered_map<std::uint64_t, std::string_view> owners;
  for (const auto& connection : seen.readers.connections())
    owners[connection.id()] = connection.key();
  std::unordered_multimap<std::string_view, const observed_instance*>
      at_address;
  for (const auto& instance : seen.instances) {
    if (const auto owner = owners.find(instance.connection);
        owner != owners.end() && by_key.contains(owner->second))
      by_key[owner->second].instances.push_back(&instance);
    else if (by_key.contains(instance.address))
      at_address.emplace(instance.address, &instance);
  }
  client_list out;
  out.reserve(by_key.size());
  for (auto& [key, one] : by_key) {
    if (one.instances.empty())
      for (auto [at, end] = at_address.equal_range(key); at != end; ++at)
        one.instances.push_back(at->second);
    out.push_back(std::move(one));
  }
  return out;
}

/// Keeps the instances of the services that the most clients have.
void discover_services(client_list& clients, Step& to) {
  std::map<std::string_view, std::size_t> counts;
  for (const auto& one : clients)
    for (const auto* instance : one.instances)
      ++counts[instance->service];
  std::vector<std::pair<std::string_view, std::size_t>> ranked(counts.begin(),
                                                               counts.end());
  std::ranges::stable_sort(ranked, std::ranges::greater{},
                           [](const auto& entry) { return entry.second; });
  ranked.resize(std::min<std::size_t>(ranked.size(), services_max));
  for (const auto& entry : ranked)
    to.add_services(std::string(entry.first));
  for (auto& one : clients)
    std::erase_if(one.instances, [&to](const observed_instance* instance) {
      return std::ranges::count(to.services(), instance->service) == 0;
    });
}

bool is_healthy(const client& one) {
  return std::ranges::all_of(one.instances, &observed_instance::is_healthy);
}

/// Returns why the clients give no evidence, or an empty text.
std::string mark_judged(const wire::Plan& plan, client_list& clients) {
  const auto has_health = [](const client& one) {
    return !one.instances.empty() && is_healthy(one);
  };
  const auto with_health =
      static_cast<std::size_t>(std::ranges::count_if(clients, has_health));
  const bool uses_health = 2 * with_health >= clients.size();
  for (auto& one : clients)
    one.can_be_judged = uses_health ? has_health(one) : is_healthy(one);
  if (clients.empty())
    return "no client is listening to the config";
  if (with_health == 0 && !plan.services().empty())
    return "no client has a healthy instance of the named services";
  if (uses_health || !plan.checks().empty())
    return {};
  return "only " + to_string(with_health) + " of " + to_string(clients.size())
         + " clients have healthy instances, and there is no query";
}

std::size_t share_of(std::size_t all, std::uint32_t percent) {
  return (all * percent + 99) / 100;
}

/// `clients` are sorted by rank.
std::uint64_t threshold_for(const client_list& clients, const selection& before,
                            std::uint32_t percent) {
  if (percent == 100)
    return everyone;
  std::size_t judged = 0;
  std::size_t selected = 0;
  for (const auto& one : clients) {
    judged += one.can_be_judged ? 1 : 0;
    selected += one.can_be_judged && before.selects(one.key, one.zone) ? 1 : 0;
  }
  if (judged == 0)
    return std::max(before.threshold, everyone / 100 * percent);
  auto threshold = before.threshold;
  for (const auto& one : clients) {
    if (selected >= share_of(judged, percent))
      break;
    if (one.can_be_judged && !before.selects(one.key, one.zone)) {
      threshold = one.rank + 1;
      ++selected;
    }
  }
  return threshold;
}

void add_to(google::protobuf::RepeatedPtrField<wire::Roster::Client>& group,
            const client& one) {
  if (std::cmp_greater_equal(group.size(), group_size_max))
    return;
  auto& row = *group.Add();
  row.set_key(std::string(one.key));
  row.set_listeners(one.listeners);
  row.mutable_programs()->Add(one.programs.begin(), one.programs.end());
  for (const auto* instance : one.instances) {
    if (std::cmp_equal(row.instances_size(), instances_per_client_max))
      return;
    row.add_instances(instance->id);
    row.add_connections(instance->connection);
  }
}

/// Returns how many processes the stage adds.
std::size_t fill_roster(const client_list& clients, const selection& before,
                        const selection& after, Step& to) {
  std::size_t added = 0;
  auto& size = *to.mutable_size();
  auto& roster = *to.mutable_roster();
  // The newly selected come first, because they would fail first.
  for (const bool takes_new : {true, false})
    for (const auto& one : clients) {
      const bool is_selected = after.selects(one.key, one.zone);
      if (takes_new != (is_selected && !before.selects(one.key, one.zone)))
        continue;
      const auto processes = static_cast<std::uint32_t>(one.processes.size());
      size.set_all(size.all() + processes);
      size.set_selected(size.selected() + (is_selected ? processes : 0));
      added += takes_new ? processes : 0;
      if (one.can_be_judged)
        add_to(is_selected ? *roster.mutable_selected()
                           : *roster.mutable_control(),
               one);
    }
  return added;
}

/// Clients of its zones count even if an earlier stage has selected them.
bool has_judged_client(const client_list& clients,
                       const wire::Plan::Stage& stage) {
  const auto zones = join(stage.zones(), ",");
  const auto networks = join(stage.networks(), ",");
  const selection own{.threshold = stage.percent() != 0 ? everyone : 0,
                      .zones = zones,
                      .networks = networks};
  return std::ranges::any_of(clients, [&own](const client& one) {
    return one.can_be_judged && own.selects(one.key, one.zone);
  });
}

Step stop(Step::Kind kind, std::string reason) {
  Step out;
  out.set_kind(kind);
  out.set_reason(std::move(reason));
  return out;
}

} // namespace choosing
} // namespace

wire::Step choose_clients(const wire::Plan& plan, std::uint64_t seed,
                          const wire::Progress& progress,
                          const observation& seen) {
  using namespace choosing;
  Step out;
  out.set_kind(Step::ENTER_STAGE);
  auto clients = clients_in(seen);
  if (progress.stage() == 0 && plan.services().empty())
    discover_services(clients, out);
  else
    *out.mutable_services() =
        progress.stage() == 0 ? plan.services() : progress.services();
  if (const auto gap = mark_judged(plan, clients);
      !gap.empty() && !plan.timed_only())
    return progress.stage() != 0
               ? stop(Step::PAUSE, gap)
               : stop(Step::REFUSE,
                      gap
                          + "; to roll out without this evidence, pass "
                            "--timed-only to `musterctl policy update` if the "
                            "policy has stages but no approvers, and otherwise "
                            "to this change");
  const auto old_text = selection_text(plan, progress.stage(), seed, progress);
  const auto new_text =
      selection_text(plan, progress.next_stage(), seed, progress);
  const auto before = selection::parse(old_text);
  auto after = selection::parse(new_text);
  for (auto& one : clients)
    one.rank = before.rank_of(one.key);
  std::ranges::sort(clients, {}, &client::rank);
  const auto& stage = stage_of(plan, progress.next_stage());
  if (stage.percent() != 0)
    after.threshold = threshold_for(clients, before, stage.percent());
  out.set_threshold(after.threshold);
  const auto added = fill_roster(clients, before, after, out);
  const auto name = "stage " + to_string(progress.next_stage()) + " ("
                    + clients_text(stage) + ')';
  if (!plan.timed_only() && !has_judged_client(clients, stage))
    return stop(Step::PAUSE, name + " has no healthy client");
  const auto reach = to_string(out.size().selected()) + " of "
                     + to_string(out.size().all()) + " clients";
  if (stage.percent() != 0 && !progress.is_oversized()
      && added > 2 * share_of(out.size().all(), stage.percent())) {
    out = stop(Step::PAUSE, name + " would reach " + reach
                                + ", as when they share an address; resume to "
                                  "accept that");
    out.set_is_oversized(true);
    return out;
  }
  out.set_reason(name + " has " + reach);
  return out;
}

std::vector<stage_reach> estimate_reach(const wire::Plan& plan,
                                        std::vector<std::size_t> processes) {
  std::ranges::sort(processes);
  std::vector<stage_reach> out;
  for (const auto& stage : plan.stages()) {
    if (stage.percent() == 0)
      break;
    const auto taken = static_cast<std::ptrdiff_t>(
        choosing::share_of(processes.size(), stage.percent()));
    out.push_back({std::reduce(processes.begin(), processes.begin() + taken),
                   std::reduce(processes.end() - taken, processes.end())});
  }
  return out;
}

} // namespace muster::rollout
