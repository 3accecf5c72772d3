#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/settings/values.hpp"
#include "protocols/consul/dns/registered.hpp"
#include "protocols/consul/dns/servers.hpp"
#include "protocols/consul/dns/zone.hpp"
#include "protocols/consul/http/effects.hpp"
#include "protocols/consul/v1/services/dns_catalog.hpp"
#include "protocols/nacos/codec/resource_name.hpp"
#include "protocols/nacos/dns/zone.hpp"
#include "protocols/transport/dns/server/server.hpp"
#include "protocols/transport/dns/services.hpp"
#include "protocols/transport/dns/without_metadata.hpp"

namespace muster {

namespace {

constexpr std::uint16_t usual_dns_port = 53;

std::vector<std::string> parts_of(const std::string& list) {
  std::vector<std::string> out;
  for (const auto each : values::split(list, ','))
    if (const auto one = values::trim(each); !one.empty())
      out.emplace_back(one);
  return out;
}

dns::upstream::settings others_of(const settings& s) {
  dns::upstream::settings o;
  for (const auto& each : parts_of(s.dns.upstream))
    if (const auto where = parse_host_port(each, usual_dns_port))
      o.servers.push_back({boost::asio::ip::make_address(
                               values::ip_address(where->host).value()),
                           where->port});
  o.timeout = s.dns.upstream_timeout;
  o.draw = [] {
    thread_local std::random_device source;
    return static_cast<std::uint16_t>(source());
  };
  return o;
}

/// DNS has no credentials, so it shows an instance's metadata only if the API
/// that registered it would: Nacos to an anonymous client, Consul to the DNS
/// token.
auto metadata_rule(const front_end_parts& parts) {
  return [&node = parts.node, accounts = switches_of(parts.chosen),
          acls = consul_with_acls(parts)](const service_key& service) {
    nacos::metadata_access out;
    if (accounts.open) {
      access::caller anonymous;
      anonymous.who = accounts.nobody;
      out.own = anonymous.may(
          access::action::read,
          nacos::resource_name(nacos::naming_type, service.view()));
    }
    if (acls) {
      const common::params none;
      consul::v1::call c{*acls, none};
      consul::refresh(c, node);
      out.catalog =
          consul::v1::dns_may_read(c, catalog::name_in_catalog(service.view()));
    }
    return out;
  };
}

class dns_port final : public front_end {
public:
  explicit dns_port(const front_end_parts& parts) : parts_(parts) {}

  result<void> open() override {
    const auto& s = parts_.chosen;
    dns::server_settings wanted;
    wanted.address = s.dns_address();
    wanted.port = s.dns.port;
    wanted.requests_per_address = s.dns.requests_per_address;
    wanted.others = others_of(s);
    wanted.seed = std::random_device()();
    auto zones = zones_of(s);
    if (!zones)
      return std::unexpected(zones.error());
    if (s.security.is_strict())
      for (auto& zone : *zones)
        zone = dns::without_metadata(std::move(zone));
    auto opened = dns::server::open(parts_.node, parts_.pool, std::move(*zones),
                                    std::move(wanted));
    if (!opened)
      return std::unexpected(opened.error());
    server_ = std::move(*opened);
    parts_.metrics->add(server_->metrics());
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    return "DNS on " + s.dns_address() + ":" + std::to_string(s.dns.port);
  }

  void stop(milliseconds grace) override {
    if (server_)
      server_->stop(grace);
  }

private:
  result<std::shared_ptr<const dns::zone>>
  consul_zone(const settings& s,
              const std::shared_ptr<dns::services>& known) const {
    consul::dns_settings wanted;
    wanted.domain = s.dns.domain;
    wanted.other_domain = s.dns.other_domain;
    if (!s.cluster.datacenter.empty())
      wanted.datacenter = s.cluster.datacenter;
    wanted.services = consul::service_times::parse(s.dns.service_ttl)
                          .value_or(wanted.services);
    wanted.node_ttl = s.dns.node_ttl;
    wanted.negative_ttl = s.dns.negative_ttl;
    wanted.only_passing = s.dns.only_passing;
    wanted.small_answers_max = s.dns.small_answers_max;
    wanted.addresses_max = s.dns.addresses_max;
    wanted.tell_cut = s.dns.tell_cut;
    if (parts_.consul) {
      wanted.datacenter = parts_.consul->datacenter;
      const auto whole = consul::v1::make_dns_catalog(
          parts_.consul, [&node = parts_.node](consul::v1::call& c) {
            consul::refresh(c, node);
          });
      return consul::make_dns_zone(
          {whole}, [whole] { return whole->all(); }, wanted);
    }
    const auto members = consul::make_member_nodes(
        [&node = parts_.node] { return node.members(); });
    return consul::make_dns_zone(
        {members, consul::make_registered_services(known)},
        [members] { return members->all(); }, wanted);
  }

  result<dns::zone_list> zones_of(const settings& s) const {
    const auto known = std::make_shared<dns::services>(parts_.node.services(),
                                                       parts_.node.time());
    dns::zone_list out;
    if (auto zone = consul_zone(s, known); zone)
      out.push_back(std::move(*zone));
    else
      return std::unexpected(zone.error());
    if (auto suffixes = parts_of(s.dns.suffixes); !suffixes.empty()) {
      nacos::dns_settings wanted;
      wanted.suffixes = std::move(suffixes);
      wanted.ttl = s.dns.ttl;
      wanted.own_ip = parts_.node.facts().advertised_ip;
      wanted.metadata_of = metadata_rule(parts_);
      auto zone = nacos::make_dns_zone(known, wanted);
      if (!zone)
        return std::unexpected(zone.error());
      out.push_back(std::move(*zone));
    }
    return out;
  }

  const front_end_parts parts_;
  std::unique_ptr<dns::server> server_;
};

} // namespace

std::unique_ptr<front_end> make_dns_port(const front_end_parts& parts) {
  return parts.chosen.dns.enabled ? std::make_unique<dns_port>(parts) : nullptr;
}

} // namespace muster
