#pragma once

#include <cstddef>
#include <cstdint>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/transport/dns/zone.hpp"

namespace muster::dns {

/// The instances that a service's name resolves to: those that its own clients
/// receive and call. They are selected and parsed once per view, and cached in
/// it. This is a value type for any thread.
class live_hosts {
public:
  struct host {
    ip_address address; ///< if `is_address`; otherwise it has a host name
    bool is_address = false;
    bool is_copy = false; ///< synced from another registry by a tool
    std::uint16_t port = 0;
    std::uint32_t at = 0; ///< index in the view's list
    double weight = 1;
  };

  /// `view` must not be null.
  explicit live_hosts(naming::service_view_ptr view);

  std::size_t size() const noexcept;
  host operator[](std::size_t i) const noexcept;
  /// The instance as registered, with the operators' overrides.
  const naming::instance& instance(const host& of) const {
    return *view_->hosts[of.at]->shown;
  }
  const service_key& key() const noexcept { return view_->key; }

private:
  naming::service_view_ptr view_;
  render_cache::bytes packed_;
};

/// Returns `0…size-1` in random order.
std::vector<std::uint32_t> shuffled(std::size_t size, random_engine& order);

/// Returns `0…size-1` in weighted random order: each next index is chosen from
/// the rest in proportion to its weight. All `weights` must be above 0.
std::vector<std::uint32_t> weighted_shuffle(const std::vector<double>& weights,
                                            random_engine& order);

} // namespace muster::dns
