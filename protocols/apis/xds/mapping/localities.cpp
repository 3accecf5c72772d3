#include "protocols/apis/xds/mapping/localities.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string_view>
#include <utility>

#include "actors/core/base/split.hpp"

namespace muster::xds {

namespace {
namespace localities {

/// Envoy rejects more.
constexpr std::uint32_t priority_count_max = 128;
constexpr double weight_per_percent = 100'000;

/// A pattern is `REGION/ZONE/SUBZONE`. A part that is `*` or absent matches
/// any.
bool is_in(const locality& place, std::string_view pattern) {
  for (const auto* part : {&place.region, &place.zone, &place.sub_zone})
    if (const auto wanted = take_until(pattern, '/');
        !wanted.empty() && wanted != "*" && wanted != *part)
      return false;
  return true;
}

/// The percentages become endpoint weights, which both kinds of clients follow.
/// Instances in other places are kept for when all listed ones have failed.
void distribute(const locality_policy::distribution& wanted,
                std::vector<endpoint>& all, std::vector<std::uint32_t>& ranks) {
  ranks.assign(all.size(), 1);
  for (const auto& [pattern, percent] : wanted.percents) {
    std::vector<std::size_t> members;
    double sum = 0;
    for (std::size_t i = 0; i < all.size(); ++i)
      if (percent != 0 && ranks[i] != 0 && is_in(all[i].place, pattern)) {
        members.push_back(i);
        sum += all[i].weight;
      }
    for (const auto i : members) {
      ranks[i] = 0;
      all[i].weight = static_cast<std::uint32_t>(std::max(
          1L, std::lround(all[i].weight / sum * percent * weight_per_percent)));
    }
  }
}

std::uint32_t distance(const locality& place, const locality& client,
                       const label_map& next_region) {
  if (place.region == client.region)
    return place.zone != client.zone           ? 2
           : place.sub_zone != client.sub_zone ? 1
                                               : 0;
  const auto next = next_region.find(client.region);
  return next == next_region.end() || next->second == place.region ? 3 : 4;
}

/// Null unless the key is the label for a part of the locality.
const std::string* part_named(const locality& place, std::string_view key) {
  return key == "topology.kubernetes.io/region" ? &place.region
         : key == "topology.kubernetes.io/zone" ? &place.zone
         : key == "topology.istio.io/subzone"   ? &place.sub_zone
                                                : nullptr;
}

/// The number of labels from the first one that differs to the last.
std::uint32_t mismatches(const endpoint& one,
                         const std::vector<std::string>& wanted,
                         const locality& client, const label_map& labels) {
  auto out = static_cast<std::uint32_t>(wanted.size());
  for (std::string_view value : wanted) {
    const bool has_value = value.contains('=');
    const std::string key(take_until(value, '='));
    if (const auto* part = part_named(client, key); !has_value && part)
      value = *part;
    else if (const auto found = labels.find(key);
             !has_value && found != labels.end())
      value = found->second;
    const auto* part = part_named(one.place, key);
    if (value
        != (part != nullptr ? std::string_view(*part)
                            : one.source->shown->metadata.get(key)))
      break;
    --out;
  }
  return out;
}

void add_ranks(const std::vector<std::uint32_t>& ranks,
               std::vector<endpoint>& all) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> priorities;
  for (std::size_t i = 0; i < all.size(); ++i)
    priorities[{all[i].priority, ranks[i]}];
  std::uint32_t next = 0;
  for (auto& [pair, priority] : priorities)
    priority = std::min(next++, priority_count_max - 1);
  for (std::size_t i = 0; i < all.size(); ++i)
    all[i].priority = priorities.at({all[i].priority, ranks[i]});
}

} // namespace localities
} // namespace

std::vector<endpoint> localized(std::vector<endpoint> all,
                                const locality_policy& policy,
                                const locality& client,
                                const label_map& client_labels) {
  std::vector<std::uint32_t> ranks(all.size());
  if (!policy.distributions.empty()) {
    const auto found =
        std::ranges::find_if(policy.distributions, [&client](const auto& one) {
          return localities::is_in(client, one.from);
        });
    if (found != policy.distributions.end())
      localities::distribute(*found, all, ranks);
  } else if (!policy.priority_labels.empty()) {
    std::ranges::transform(all, ranks.begin(), [&](const endpoint& one) {
      return localities::mismatches(one, policy.priority_labels, client,
                                    client_labels);
    });
  } else if (client != locality{}) {
    std::ranges::transform(all, ranks.begin(), [&](const endpoint& one) {
      return localities::distance(one.place, client, policy.next_region);
    });
  }
  localities::add_ranks(ranks, all);
  normalize(all);
  return all;
}

} // namespace muster::xds
