#include "protocols/transport/dns/live_hosts.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>
#include <string>
#include <type_traits>

#include "protocols/base/async/render_slots.hpp"

namespace muster::dns {

namespace {

using host = live_hosts::host;
static_assert(std::is_trivially_copyable_v<host>);

/// Registry sync tools mark their instances with these keys.
bool is_copied(const naming::instance& one) {
  return one.metadata.contains("sourceClusterId")
         || one.metadata.contains("sync.instance.tag");
}

std::string pack(const naming::service_view& view) {
  const auto chosen = naming::select(view, {});
  std::string out;
  out.reserve(chosen.hosts.size() * sizeof(host));
  std::uint32_t at = 0;
  for (const auto& each : chosen.hosts) {
    while (view.hosts[at] != each) // both lists have the same order
      ++at;
    const auto& shown = *each->shown;
    if ((!shown.healthy && !chosen.protect) || !(shown.weight > 0))
      continue;
    host one;
    if (const auto address = ip_address::parse(shown.ip)) {
      one.address = *address;
      one.is_address = true;
    }
    one.is_copy = is_copied(shown);
    one.port = shown.port;
    one.at = at;
    one.weight = shown.weight;
    out.append(reinterpret_cast<const char*>(&one), sizeof one);
  }
  return out;
}

} // namespace

live_hosts::live_hosts(naming::service_view_ptr view)
    : view_(std::move(view)),
      packed_(view_->rendered.find(common::service_slot::dns_hosts)) {
  if (!packed_)
    packed_ =
        view_->rendered.keep(common::service_slot::dns_hosts, pack(*view_));
}

std::size_t live_hosts::size() const noexcept {
  return packed_->size() / sizeof(host);
}

live_hosts::host live_hosts::operator[](std::size_t i) const noexcept {
  host out;
  std::memcpy(&out, packed_->data() + i * sizeof(host), sizeof out);
  return out;
}

std::vector<std::uint32_t> shuffled(std::size_t size, random_engine& order) {
  std::vector<std::uint32_t> out(size);
  std::iota(out.begin(), out.end(), 0U);
  std::ranges::shuffle(out, order);
  return out;
}

std::vector<std::uint32_t> weighted_shuffle(const std::vector<double>& weights,
                                            random_engine& order) {
  if (std::ranges::adjacent_find(weights, std::not_equal_to<>{})
      == weights.end())
    return shuffled(weights.size(), order);
  // Efraimidis and Spirakis: sorted by u^(1/w), the greatest first.
  std::uniform_real_distribution<double> draw(0, 1);
  std::vector<std::pair<double, std::uint32_t>> keys;
  keys.reserve(weights.size());
  for (std::size_t i = 0; i < weights.size(); ++i)
    keys.emplace_back(-std::log1p(-draw(order)) / weights[i],
                      static_cast<std::uint32_t>(i));
  std::ranges::sort(keys);
  std::vector<std::uint32_t> out;
  out.reserve(keys.size());
  for (const auto& [key, at] : keys)
    out.push_back(at);
  return out;
}

} // namespace muster::dns
