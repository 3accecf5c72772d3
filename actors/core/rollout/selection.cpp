#include "actors/core/rollout/selection.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/config/lists.hpp"

namespace muster::rollout {

namespace {
namespace listing {

constexpr std::size_t digits = 8;
using entry = std::array<char, digits>;

entry entry_of(std::uint64_t rank) {
  entry out{};
  for (auto& digit : out) {
    digit = "0123456789abcdef"[rank >> 60U];
    rank <<= 4U;
  }
  return out;
}

auto entries_in(std::string_view listed) {
  return std::views::iota(std::size_t{0}, listed.size() / digits)
         | std::views::transform([listed](std::size_t at) {
             return listed.substr(at * digits, digits);
           });
}

bool contains(std::string_view listed, std::uint64_t rank) {
  const auto prefix = entry_of(rank);
  return std::ranges::binary_search(entries_in(listed),
                                    std::string_view(prefix.data(), digits));
}

} // namespace listing
} // namespace

std::string extend_list(std::string_view listed,
                        std::span<const std::uint64_t> ranks) {
  std::set<std::string> entries;
  for (const auto entry : listing::entries_in(listed))
    entries.emplace(entry);
  for (const auto rank : ranks)
    entries.emplace(listing::entry_of(rank).data(), listing::digits);
  std::string out;
  for (const auto& entry : entries)
    out += entry;
  return out;
}

selection selection::parse(std::string_view text) noexcept {
  selection out;
  out.seed = parse_number<std::uint64_t>(take_until(text, ' ')).value_or(0);
  out.roll_call =
      parse_number<std::uint32_t>(take_until(text, ' ')).value_or(0);
  out.threshold =
      parse_number<std::uint64_t>(take_until(text, ' ')).value_or(0);
  out.zones = take_until(text, ' ');
  out.networks = take_until(text, ' ');
  out.listed = text;
  return out;
}

std::string selection::text() const {
  return std::to_string(seed) + ' ' + std::to_string(roll_call) + ' '
         + std::to_string(threshold) + ' ' + std::string(zones) + ' '
         + std::string(networks) + (listed.empty() ? "" : " ")
         + std::string(listed);
}

std::uint64_t selection::rank_of(std::string_view client_key) const noexcept {
  return std::min(stable_hash(client_key, seed), everyone - 1);
}

bool selection::selects(std::string_view client_key,
                        std::string_view zone) const {
  const auto is_own = [zone](std::string_view one) { return one == zone; };
  const auto rank = rank_of(client_key);
  if (rank < threshold || listing::contains(listed, rank)
      || (!zone.empty() && config::any_element(zones, ",", is_own)))
    return true;
  if (networks.empty())
    return false;
  const auto ranges = ip_ranges::parse(networks);
  return ranges && ranges->contains(client_key);
}

} // namespace muster::rollout
