#include "protocols/apis/consul/v1/services/filters.hpp"

#include "protocols/apis/consul/v1/base/filter.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"

namespace muster::consul {

namespace {

using host = pb::HostRecord;
using service = pb::HostedServiceRecord;
using check = pb::CheckRecord;

struct node_row {
  const host* on;
  std::string_view datacenter;
};
struct service_row {
  const service* what;
};
struct check_row {
  const check* what;
};
struct flat_row : node_row, service_row {};
struct health_row {
  node_row node;
  service_row instance;
  std::vector<check_row> checks;
};

struct weights {
  std::uint32_t passing, warning;
};
struct connect {
  bool native;
};
struct gateway {
  std::string mode;
};
struct upstream {
  std::string type, name, datacenter, address;
  std::int64_t port;
};
struct proxy {
  std::string name, id, address, mode;
  std::int64_t port;
  gateway through;
  std::vector<upstream> upstreams;
};

template <auto Read>
decltype(auto) of_node(const node_row& row) {
  return std::invoke(Read, *row.on);
}
template <auto Read>
decltype(auto) of_service(const service_row& row) {
  return std::invoke(Read, *row.what);
}
template <auto Read>
decltype(auto) of_check(const check_row& row) {
  return std::invoke(Read, *row.what);
}

const auto& tags_of(const service& one) {
  return one.tags();
}
const auto& service_tags_of(const check_row& one) {
  return one.what->service_tags();
}
std::string_view status_of(const check_row& one) {
  return v1::status_text(one.what->status());
}
int exposed_port_of(const check_row& /*one*/) {
  return 0;
}
weights weights_of(const service& one) {
  return {one.weight_passing(), one.weight_warning()};
}
connect connect_of(const service& one) {
  return {!one.connect().empty()};
}

proxy proxy_of(const service& one) {
  const auto given = v1::parse_object(one.proxy());
  proxy out{string_at(given, "DestinationServiceName"),
            string_at(given, "DestinationServiceID"),
            string_at(given, "LocalServiceAddress"),
            string_at(given, "Mode"),
            v1::integer_of(given, "LocalServicePort"),
            {string_at(given, {"MeshGateway", "Mode"})},
            {}};
  for (const auto& each : v1::objects_of(given, "Upstreams"))
    out.upstreams.push_back(
        {string_at(each, "DestinationType"), string_at(each, "DestinationName"),
         string_at(each, "Datacenter"), string_at(each, "LocalBindAddress"),
         v1::integer_of(each, "LocalBindPort")});
  return out;
}

} // namespace

} // namespace muster::consul

namespace muster::filter {

using namespace consul;

template <>
struct fields<pb::TaggedAddress> : fields_of<pb::TaggedAddress> {
  static constexpr member all[] = {
      field<&pb::TaggedAddress::address>("Address"),
      field<&pb::TaggedAddress::port>("Port"),
  };
};

template <>
struct fields<weights> : fields_of<weights> {
  static constexpr member all[] = {
      field<&weights::passing>("Passing"),
      field<&weights::warning>("Warning"),
  };
};

template <>
struct fields<connect> : fields_of<connect> {
  static constexpr member all[] = {
      field<&connect::native>("Native"),
  };
};

template <>
struct fields<gateway> : fields_of<gateway> {
  static constexpr member all[] = {
      field<&gateway::mode>("Mode"),
  };
};

template <>
struct fields<upstream> : fields_of<upstream> {
  static constexpr member all[] = {
      field<&upstream::type>("DestinationType"),
      field<&upstream::name>("DestinationName"),
      field<&upstream::datacenter>("Datacenter"),
      field<&upstream::address>("LocalBindAddress"),
      field<&upstream::port>("LocalBindPort"),
  };
};

template <>
struct fields<proxy> : fields_of<proxy> {
  static constexpr member all[] = {
      field<&proxy::name>("DestinationServiceName"),
      field<&proxy::id>("DestinationServiceID"),
      field<&proxy::address>("LocalServiceAddress"),
      field<&proxy::port>("LocalServicePort"),
      field<&proxy::mode>("Mode"),
      field<&proxy::through>("MeshGateway"),
      field<&proxy::upstreams>("Upstreams"),
  };
};

template <>
struct fields<node_row> : fields_of<node_row> {
  static constexpr member all[] = {
      field<&of_node<&host::id>>("ID"),
      field<&of_node<&host::name>>("Node"),
      field<&of_node<&host::address>>("Address"),
      field<&of_node<&host::tagged_addresses>>("TaggedAddresses"),
      field<&of_node<&host::meta>>("Meta"),
      field<&node_row::datacenter>("Datacenter"),
  };
};

template <>
struct fields<service_row> : fields_of<service_row> {
  static constexpr member all[] = {
      field<&of_service<&service::kind>>("Kind"),
      field<&of_service<&service::id>>("ID"),
      field<&of_service<&tags_of>>("Tags"),
      field<&of_service<&service::meta>>("Meta"),
      field<&of_service<&service::port>>("Port"),
      field<&of_service<&service::address>>("Address"),
      field<&of_service<&service::socket_path>>("SocketPath"),
      field<&of_service<&service::tagged_addresses>>("TaggedAddresses"),
      field<&of_service<&weights_of>>("Weights"),
      field<&of_service<&service::enable_tag_override>>("EnableTagOverride"),
      field<&of_service<&proxy_of>>("Proxy"),
      field<&of_service<&connect_of>>("Connect"),
      field<&of_service<&service::name>>("Service"),
  };
};

template <>
struct fields<flat_row> : fields_of<flat_row> {
  static constexpr member all[] = {
      field<&of_node<&host::id>>("ID"),
      field<&of_node<&host::name>>("Node"),
      field<&of_node<&host::address>>("Address"),
      field<&of_node<&host::tagged_addresses>>("TaggedAddresses"),
      field<&of_node<&host::meta>>("NodeMeta"),
      field<&node_row::datacenter>("Datacenter"),
      field<&of_service<&service::kind>>("ServiceKind"),
      field<&of_service<&service::id>>("ServiceID"),
      field<&of_service<&tags_of>>("ServiceTags"),
      field<&of_service<&service::meta>>("ServiceMeta"),
      field<&of_service<&service::port>>("ServicePort"),
      field<&of_service<&service::address>>("ServiceAddress"),
      field<&of_service<&service::socket_path>>("ServiceSocketPath"),
      field<&of_service<&service::tagged_addresses>>("ServiceTaggedAddresses"),
      field<&of_service<&weights_of>>("ServiceWeights"),
      field<&of_service<&service::enable_tag_override>>(
          "ServiceEnableTagOverride"),
      field<&of_service<&proxy_of>>("ServiceProxy"),
      field<&of_service<&connect_of>>("ServiceConnect"),
      field<&of_service<&service::name>>("ServiceName"),
  };
};

template <>
struct fields<check_row> : fields_of<check_row> {
  static constexpr member all[] = {
      field<&of_check<&check::host>>("Node"),
      field<&of_check<&check::id>>("CheckID"),
      field<&of_check<&check::name>>("Name"),
      field<&of_check<&check::notes>>("Notes"),
      field<&of_check<&check::output>>("Output"),
      field<&of_check<&check::service_id>>("ServiceID"),
      field<&of_check<&check::service_name>>("ServiceName"),
      field<&of_check<&check::type>>("Type"),
      field<&of_check<&check::interval>>("Interval"),
      field<&of_check<&check::timeout>>("Timeout"),
      field<&status_of>("Status"),
      field<&service_tags_of>("ServiceTags"),
      field<&exposed_port_of>("ExposedPort"),
  };
};

template <>
struct fields<health_row> : fields_of<health_row> {
  static constexpr member all[] = {
      field<&health_row::node>("Node"),
      field<&health_row::instance>("Service"),
      field<&health_row::checks>("Checks"),
  };
};

} // namespace muster::filter

namespace muster::consul {

namespace v1 {

test<host> node_filter(const call& c) {
  return read_filter<host>(c, [dc = c.datacenter()](const host& one) {
    return node_row{&one, dc};
  });
}

test<service> service_filter(const call& c) {
  return read_filter<service>(
      c, [](const service& one) { return service_row{&one}; });
}

test<check> check_filter(const call& c) {
  return read_filter<check>(c,
                            [](const check& one) { return check_row{&one}; });
}

test<catalog::instance> health_filter(const call& c) {
  return read_filter<catalog::instance>(
      c, [dc = c.datacenter()](const catalog::instance& one) {
        health_row out{{one.on->record.get(), dc}, {one.what.get()}, {}};
        for (const auto* each : catalog::checks_of(one))
          out.checks.push_back({each});
        return out;
      });
}

test<catalog::instance> flat_filter(const call& c) {
  return read_filter<catalog::instance>(
      c, [dc = c.datacenter()](const catalog::instance& one) {
        return flat_row{{one.on->record.get(), dc}, {one.what.get()}};
      });
}

} // namespace v1

} // namespace muster::consul
