#include "actors/core/naming/explanation.hpp"

#include <algorithm>
#include <string_view>

#include "actors/core/naming/bridged.hpp"
#include "actors/core/naming/publication.hpp"

namespace muster::naming {

namespace {
namespace explaining {

finding why_disabled(const hosted_instance& host) {
  if (host.is_from_catalog())
    return {"maintenance", "it or its host is in Consul's maintenance mode"};
  if (host.is_draining())
    return {"disabled", "it has disabled itself, and an operator cannot "
                        "enable it"};
  return {"disabled", "it was registered as disabled"};
}

finding why_unhealthy(const hosted_instance& host) {
  if (host.is_from_catalog())
    return {"check_failed", "one of its Consul checks is critical"};
  if (!host.is_own())
    return {"unhealthy_at_source", "its source reports it as unhealthy"};
  if (!host.shown->ephemeral)
    return {"check_failed",
            "its health check has failed, or an operator has marked it"};
  if (health_of(host) == beat_health::sick)
    return {"heartbeats_missed", "its heartbeats have stopped"};
  return {"registered_unhealthy", "it was registered as unhealthy"};
}

finding why_not_remote(const service_view& view) {
  if (view.uses_remote == remote_use::off)
    return {"remote_off", "the service does not use other datacenters"};
  return {"remote_unused",
          view.uses_remote == remote_use::failover
              ? "it is in another datacenter, which is used only while no "
                "local instance takes traffic"
              : "a local instance has its address and port"};
}

} // namespace explaining
} // namespace

standing standing_of(const service_view& view, const selection& request,
                     const selected& listed, const hosted_ptr& host) {
  using namespace explaining;
  const auto& shown = *host->shown;
  standing out{.is_listed = std::ranges::count(listed.hosts, host) != 0};
  out.takes_traffic =
      out.is_listed && shown.weight > 0 && (shown.healthy || listed.protect);
  auto& findings = out.findings;
  if (!selects_all(request.clusters)
      && !names_cluster(request.clusters, shown.cluster))
    findings.push_back({"other_cluster", "the consumer does not ask for its "
                                         "cluster "
                                             + std::string(shown.cluster)});
  if (host->is_offline)
    findings.push_back(
        {"override_disabled", "an operator has taken it offline"});
  if (!shown.enabled && !host->registered->enabled)
    findings.push_back(why_disabled(*host));
  if (host->source == instance_source::catalog_lapsed)
    findings.push_back(
        {"lapsed", "it has been critical for so long that Nacos clients no "
                   "longer get it"});
  if (!shown.healthy)
    findings.push_back(why_unhealthy(*host));
  if (!out.is_listed && findings.empty())
    findings.push_back(host->is_remote()
                           ? why_not_remote(view)
                           : finding{"duplicate",
                                     "another client has "
                                     "registered the same instance"});
  if (out.is_listed && !shown.healthy && listed.protect)
    findings.push_back({"protected",
                        "it is shown as healthy, because too few instances are "
                        "healthy for the service's protection threshold"});
  if (shown.weight <= 0)
    findings.push_back({"no_weight", host->registered->weight > 0
                                         ? "an operator has set its weight to 0"
                                         : "it was registered with weight 0"});
  return out;
}

const char* source_name(const hosted_instance& host) {
  const std::string_view client = host.client_id;
  if (host.is_remote())
    return "datacenter";
  if (host.is_synced())
    return client.starts_with(bridge_source_prefix) ? "bridge" : "kubernetes";
  if (host.is_from_catalog())
    return "consul";
  if (!host.shown->ephemeral)
    return "persistent";
  return lives_by_beats(client) ? "heartbeats" : "connection";
}

} // namespace muster::naming
