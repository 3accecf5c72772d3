// Tells an instance's own drain from a start as disabled. Deployments register
// new instances as disabled, and have an operator enable them after a test.
#include <algorithm>
#include <memory>

#include "actors/core/naming/service_core.hpp"

namespace muster::naming {

bool service_core::would_drain(const instance_place& place,
                               std::string_view client_id) const {
  return std::ranges::any_of(
      hosts_at(hosts_, place.ip, place.port), [&](const hosted_ptr& earlier) {
        const auto& was = *earlier->registered;
        const bool is_same_client =
            !was.ephemeral || earlier->client_id.view() == client_id;
        // A client that reconnects has a new ID, and continues its drain.
        return was.cluster.view() == place.cluster
               && (was.has_drained || (was.enabled && is_same_client));
      });
}

instance_ptr service_core::marked_if_drained(const instance_ptr& in,
                                             std::string_view client_id) const {
  if (in->enabled || !would_drain({in->ip, in->port, in->cluster}, client_id))
    return in;
  auto marked = std::make_shared<instance>(*in);
  marked->has_drained = true;
  return marked;
}

bool service_core::is_enabled_by_removal(const instance_place& place) const {
  if (const auto found = overrides_->by_place.find(place);
      found != overrides_->by_place.end()
      && (found->second.values.weight
          || !found->second.values.metadata.empty()))
    return false;
  const auto awaits_operator = [&place](const hosted_ptr& hosted) {
    return hosted->registered->cluster.view() == place.cluster
           && !hosted->registered->enabled && !hosted->is_draining();
  };
  return is_present(place)
         && std::ranges::none_of(hosts_at(hosts_, place.ip, place.port),
                                 awaits_operator);
}

} // namespace muster::naming
