#include "actors/core/distro/wire.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <vector>

#include "muster/peer.pb.h"

namespace muster::distro {

namespace {

/// Revisions count milliseconds; one beyond this is damage, and would leave no
/// greater ones.
constexpr std::uint64_t revision_max = std::uint64_t{1} << 62U;

} // namespace

void to_wire(const naming::instance& in, const service_key& of,
             pb::DistroInstance& out) {
  out.set_ip(std::string(in.ip));
  out.set_port(in.port);
  out.set_weight(in.weight);
  out.set_healthy(in.healthy);
  out.set_enabled(in.enabled);
  out.set_has_drained(in.has_drained);
  out.set_cluster(std::string(in.cluster));
  out.set_instance_id(naming::id_of(in, of.view()));
  for (const auto& [name, value] : in.metadata) {
    auto& m = *out.add_metadata();
    m.set_name(std::string(name));
    m.set_value(std::string(value));
  }
  out.set_app(std::string(in.app));
}

void to_wire(const service_key& in, pb::DistroService& out) {
  out.set_space(in.space);
  out.set_group(in.group);
  out.set_service(in.service);
}

void to_wire(const naming::publication& in, pb::DistroPublication& out) {
  to_wire(*in.service, *out.mutable_service());
  out.set_client_id(std::string(in.client_id));
  out.set_revision(in.from.revision);
  out.set_owner(in.from.owner.node.value);
  out.set_boot(in.from.owner.boot);
  out.set_taken(in.from.taken);
  out.set_registered(in.from.registered);
  out.set_health(static_cast<std::uint32_t>(in.health));
  out.set_asked(in.asked);
  for (const auto& i : in.instances)
    to_wire(*i, *in.service, *out.add_instances());
}

void to_wire(const naming::publication& in, pb::DistroName& out) {
  to_wire(*in.service, *out.mutable_service());
  out.set_client_id(std::string(in.client_id));
  out.set_revision(in.from.revision);
}

naming::instance_ptr from_wire(const pb::DistroInstance& in,
                               const service_key& of) {
  auto out = std::make_shared<naming::instance>();
  out->ip = in.ip();
  out->port = static_cast<std::uint16_t>(in.port());
  out->weight = in.weight();
  out->healthy = in.healthy();
  out->enabled = in.enabled();
  out->has_drained = in.has_drained();
  out->cluster = intern(in.cluster());
  if (!naming::is_default_id(in.instance_id(), *out, of.view()))
    out->custom_id = in.instance_id();
  std::vector<naming::metadata_map::value_type> entries;
  entries.reserve(static_cast<std::size_t>(in.metadata_size()));
  for (const auto& m : in.metadata())
    entries.emplace_back(m.name(), m.value());
  out->metadata = naming::metadata_map::from(std::move(entries));
  out->app = intern(in.app());
  return out;
}

service_key from_wire(const pb::DistroService& in) {
  return {in.space(), in.group(), in.service()};
}

result<naming::publication_ptr> from_wire(const pb::DistroPublication& in,
                                          key_pool& keys) {
  if (in.client_id().empty() || in.service().service().empty()
      || in.service().space().empty() || in.revision() == 0
      || in.revision() > revision_max || in.owner() == 0
      || in.health() > static_cast<std::uint32_t>(naming::beat_health::healed))
    return fail(errc::invalid_argument, "malformed instance registration");
  auto out = std::make_shared<naming::publication>();
  out->service = keys.share(
      {in.service().space(), in.service().group(), in.service().service()});
  out->client_id = intern(in.client_id());
  out->from = {.revision = in.revision(),
               .owner = {node_id{in.owner()}, in.boot()},
               .taken = in.taken(),
               .registered = std::min(in.registered(), in.revision())};
  out->health = static_cast<naming::beat_health>(in.health());
  out->asked = in.asked();
  for (const auto& i : in.instances()) {
    if (i.port() > std::numeric_limits<std::uint16_t>::max())
      return fail(errc::invalid_argument,
                  "an instance's port is greater than 65535");
    out->instances.push_back(from_wire(i, *out->service));
  }
  return out;
}

} // namespace muster::distro
