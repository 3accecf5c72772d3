#include "actors/core/rollout/selection.hpp"

#include <algorithm>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/config/lists.hpp"

namespace muster::rollout {

selection selection::parse(std::string_view text) noexcept {
  selection out;
  out.seed = parse_number<std::uint64_t>(take_until(text, ' ')).value_or(0);
  out.roll_call =
      parse_number<std::uint32_t>(take_until(text, ' ')).value_or(0);
  out.threshold =
      parse_number<std::uint64_t>(take_until(text, ' ')).value_or(0);
  out.zones = take_until(text, ' ');
  out.networks = text;
  return out;
}

std::string selection::text() const {
  return std::to_string(seed) + ' ' + std::to_string(roll_call) + ' '
         + std::to_string(threshold) + ' ' + std::string(zones) + ' '
         + std::string(networks);
}

std::uint64_t selection::rank_of(std::string_view client_key) const noexcept {
  return std::min(stable_hash(client_key, seed), everyone - 1);
}

bool selection::selects(std::string_view client_key,
                        std::string_view zone) const {
  const auto is_own = [zone](std::string_view one) { return one == zone; };
  if (rank_of(client_key) < threshold
      || (!zone.empty() && config::any_element(zones, ",", is_own)))
    return true;
  if (networks.empty())
    return false;
  const auto ranges = ip_ranges::parse(networks);
  return ranges && ranges->contains(client_key);
}

} // namespace muster::rollout
