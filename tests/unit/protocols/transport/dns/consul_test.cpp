#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "protocols/apis/consul/dns/registered.hpp"
#include "protocols/apis/consul/dns/zone.hpp"
#include "tests/unit/protocols/transport/dns/asking.hpp"

using namespace dns_test;
using namespace muster;
using texts = std::vector<std::string>;

namespace {

/// What only Consul's own clients register: nodes with metadata, instances that
/// warn or have their node's address.
class by_hand final : public consul::catalog, public consul::instance_list {
public:
  std::shared_ptr<const consul::instance_list>
  service(std::string_view name) const override {
    return name == "own" ? std::shared_ptr<const consul::instance_list>(
               std::shared_ptr<void>(), this)
                         : nullptr;
  }
  std::optional<consul::listed_node>
  node(std::string_view name) const override {
    if (name == "n.1")
      return consul::listed_node{"n.1", "10.9.0.1", {"rack=r1", "plain"}};
    if (name == "alias")
      return consul::listed_node{"alias", "n.1.node.consul"};
    return std::nullopt;
  }
  std::optional<consul::listed_node>
  node_at(const ip_address& address) const override {
    return address.text() == "10.9.0.1" ? node("n.1") : std::nullopt;
  }
  std::vector<std::string>
  services_at(const ip_address& address) const override {
    return address.text() == "10.9.0.2" ? texts{"own"} : texts{};
  }

  std::size_t size() const override { return 2; }
  consul::listed_instance at(std::size_t i) const override {
    consul::listed_instance out;
    out.address = ip_address::parse(i == 0 ? "10.9.0.1" : "10.9.0.2");
    out.node = i == 0 ? "n.1" : "";
    out.port = static_cast<std::uint16_t>(9000 + i);
    out.weight = i == 0 ? 7 : 3;
    out.warning = i == 1;
    return out;
  }
  bool has_tag(std::size_t, std::string_view) const override { return false; }
};

struct server : registry {
  explicit server(const consul::dns_settings& s = {}) : dns(make(s)) {
    put("web", {with(weighing(dns_test::at("10.0.0.7", 80), 2.6),
                     {{"consul.tags", "primary, v1.2"}}),
                with(dns_test::at("10.0.0.8", 81),
                     {{"consul.tags", R"(["a,b","udp"])"}})});
    put("one", {dns_test::at("10.0.0.9", 7001)});
    put("six", {dns_test::at("2001:db8::6", 7002)});
    put({"public", "ORDER", "web"}, {dns_test::at("10.0.1.1")});
    put({"dev", "DEFAULT_GROUP", "hidden"}, {dns_test::at("10.0.1.2")});
    put("down", {sick(dns_test::at("10.0.1.3"))});
  }
  dns::responder make(const consul::dns_settings& s) const {
    return {{consul::make_dns_zone(
                 {std::make_shared<by_hand>(),
                  consul::make_registered_services(
                      std::make_shared<dns::services>(directory, time))},
                 [] {
                   return std::vector<consul::listed_node>{
                       {"muster-127-0-0-1", "127.0.0.1"}};
                 },
                 s)
                 .value()},
            false,
            1};
  }
  texts found(std::string_view name, std::string_view type = "A") {
    return last_fields(ask(dns, name, type, by_tcp).answers);
  }
  dns::responder dns;
};

const texts soa{
    "consul. 0 IN SOA ns.consul. hostmaster.consul. 1800000000 3600 600 86400 "
    "0"};

} // namespace

TEST_CASE("all forms of a service's name") {
  server s;
  const texts both{"10.0.0.7", "10.0.0.8"}, first{"10.0.0.7"},
      second{"10.0.0.8"}, none;
  const struct {
    std::string name;
    texts found;
  } rows[] = {
      {"web.service.consul", both},
      {"web.service.dc1.consul", both},
      {"WEB.Service.DC1.dc.Consul", both},
      {"web.service.dc9.consul", none},
      {"web.service.dc1.more.consul", none},
      {"web.service.default.ns.consul", none},
      {"primary.web.service.consul", first},
      {"V1.2.web.service.dc1.consul", first},
      {"2.web.service.consul", none},
      {"udp.web.service.consul", second},
      {"_web._tcp.service.consul", both},
      {"_web._tcp.consul", both},
      {"_web._tcp.dc1.consul", both},
      {"_web._primary.service.consul", first},
      {"_web._udp.service.consul", second},
      {"_one._udp.service.consul", none},
      {"ORDER--web.service.consul", {"10.0.1.1"}},
      {"order--web.service.consul", {"10.0.1.1"}},
      {"ORDER@@web.service.consul", {"10.0.1.1"}},
      {"hidden.service.consul", none},
      {"down.service.consul", none},
      {"service.consul", none},
      {"web.consul", none},
      {"consul", none},
      {"one.connect.consul", none},
      {"one.ingress.consul", none},
      {"one.query.consul", none},
  };
  for (const auto& row : rows) {
    CAPTURE(row.name);
    const auto got = ask(s.dns, row.name);
    CHECK(last_fields(got.answers) == row.found);
    CHECK(got.code == (row.found.empty() ? "NXDOMAIN" : "NOERROR"));
    CHECK(got.asked == row.name + ".");
    CHECK(got.authority.size() == (row.found.empty() ? 1 : 0));
  }
  CHECK(ask(s.dns, "none.service.consul").authority == soa);
  // In Consul these names are there, also without an address.
  const auto unassigned = ask(s.dns, "one.virtual.consul");
  CHECK(unassigned.code == "NOERROR");
  CHECK(unassigned.answers.empty());
  CHECK(unassigned.authority == soa);
}

TEST_CASE("a service whose name has dots, and one that is asked with a tag") {
  server s;
  s.put("com.shop.Cart", {at("10.0.2.1")});
  CHECK(s.found("com.shop.cart.service.consul") == texts{"10.0.2.1"});
  s.put("Cart", {with(at("10.0.2.2"), {{"consul.tags", "com.shop"}})});
  CHECK(s.found("com.shop.Cart.service.consul") == texts{"10.0.2.2"});
}

TEST_CASE("types of records, and none of a type") {
  server s;
  const struct {
    std::string name, type;
    texts found;
  } rows[] = {
      {"six.service.consul", "AAAA", {"2001:db8::6"}},
      {"six.service.consul", "A", {}},
      {"one.service.consul", "AAAA", {}},
      {"one.service.consul", "MX", {}},
      {"one.service.consul", "ANY", {"10.0.0.9"}},
      {"one.service.consul", "TXT", {"10.0.0.9"}},
      {"six.service.consul", "ANY", {"2001:db8::6"}},
      {"10-0-0-9.node.consul", "AAAA", {}},
  };
  for (const auto& row : rows) {
    CAPTURE(row.name);
    CAPTURE(row.type);
    const auto got = ask(s.dns, row.name, row.type);
    CHECK(got.code == "NOERROR");
    CHECK(last_fields(got.answers) == row.found);
    CHECK(got.authority == (row.found.empty() ? soa : texts{}));
  }
}

TEST_CASE("SRV records lead to an address, or to the node that has it") {
  server s;
  const auto one = ask(s.dns, "ONE.service.CONSUL", "SRV");
  CHECK(one.answers
        == texts{"ONE.service.CONSUL. 0 IN SRV 1 1 7001 "
                 "0a000009.addr.dc1.CONSUL."});
  CHECK(one.additional == texts{"0a000009.addr.dc1.CONSUL. 0 IN A 10.0.0.9"});
  auto own = ask(s.dns, "own.service.consul", "SRV");
  std::ranges::sort(own.answers);
  CHECK(own.answers
        == texts{"own.service.consul. 0 IN SRV 1 3 9001 "
                 "0a090002.addr.dc1.consul.",
                 "own.service.consul. 0 IN SRV 1 7 9000 n.1.node.dc1.consul."});
  CHECK(last_fields(own.additional) == texts{"10.9.0.1", "10.9.0.2"});
  // Weights are whole numbers from 1.
  auto web = ask(s.dns, "web.service.consul", "SRV").answers;
  std::ranges::sort(web);
  CHECK(
      web
      == texts{"web.service.consul. 0 IN SRV 1 1 81 0a000008.addr.dc1.consul.",
               "web.service.consul. 0 IN SRV 1 3 80 "
               "0a000007.addr.dc1.consul."});
}

TEST_CASE("instances without a port, and copies of others, are not shown") {
  server s;
  s.put("odd",
        {at("10.0.3.1", 0),
         with(at("10.0.3.2"), {{"sourceClusterId", "other"}}), at("10.0.3.3")});
  CHECK(s.found("odd.service.consul") == texts{"10.0.3.3"});
}

TEST_CASE("with a setting, instances that warn are left out") {
  server s;
  CHECK(s.found("own.service.consul") == texts{"10.9.0.1", "10.9.0.2"});
  server strict({.only_passing = true});
  CHECK(strict.found("own.service.consul") == texts{"10.9.0.1"});
}

TEST_CASE("nodes: address, texts, names with dots, aliases") {
  server s;
  const auto a = ask(s.dns, "n.1.node.consul");
  CHECK(a.answers == texts{"n.1.node.consul. 0 IN A 10.9.0.1"});
  CHECK(a.additional
        == texts{"n.1.node.consul. 0 IN TXT \"rack=r1\"",
                 "n.1.node.consul. 0 IN TXT \"plain\""});
  CHECK(ask(s.dns, "n.1.node.consul", "TXT").answers == a.additional);
  CHECK(ask(s.dns, "n.1.node.consul", "ANY").answers.size() == 3);
  CHECK(ask(s.dns, "alias.node.consul").answers
        == texts{"alias.node.consul. 0 IN CNAME n.1.node.consul.",
                 "n.1.node.consul. 0 IN A 10.9.0.1"});
  // Each address that has an instance is a node.
  CHECK(s.found("10-0-0-7.node.dc1.consul") == texts{"10.0.0.7"});
  CHECK(s.found("2001-db8--6.node.consul", "AAAA") == texts{"2001:db8::6"});
  CHECK(ask(s.dns, "10-0-0-99.node.consul").code == "NXDOMAIN");
  CHECK(ask(s.dns, "10.0.0.7.node.consul").code == "NXDOMAIN");
}

TEST_CASE("an address in a name") {
  server s;
  CHECK(s.found("0A000001.addr.dc1.consul") == texts{"10.0.0.1"});
  const auto other = ask(s.dns, "0a000001.addr.consul", "AAAA");
  CHECK(other.code == "NOERROR");
  CHECK(other.answers.empty());
  CHECK(other.additional == texts{"0a000001.addr.consul. 0 IN A 10.0.0.1"});
  for (const auto* name : {"zz000001.addr.consul", "0a00001.addr.consul"})
    CHECK(ask(s.dns, name).code == "NXDOMAIN");
}

TEST_CASE("an address leads back to its node, or to services") {
  server s;
  CHECK(s.found("1.0.9.10.in-addr.arpa", "PTR")
        == texts{"n.1.node.dc1.consul."});
  CHECK(s.found("2.0.9.10.in-addr.arpa", "PTR")
        == texts{"own.service.dc1.consul."});
  CHECK(s.found("7.0.0.10.in-addr.arpa", "PTR")
        == texts{"10-0-0-7.node.dc1.consul."});
  const auto none = ask(s.dns, "1.1.1.1.in-addr.arpa", "PTR");
  CHECK(none.code == "NXDOMAIN");
  CHECK(none.authority == soa);
}

TEST_CASE("SOA and NS, the same for each name in the domain") {
  server s;
  const texts ns{"consul. 0 IN NS muster-127-0-0-1.node.dc1.consul."};
  const texts glue{"muster-127-0-0-1.node.dc1.consul. 0 IN A 127.0.0.1"};
  for (const auto* name : {"consul", "one.service.consul"}) {
    const auto got = ask(s.dns, name, "SOA");
    CHECK(got.answers == soa);
    CHECK(got.authority == ns);
    CHECK(got.additional == glue);
    CHECK(ask(s.dns, name, "NS").answers == ns);
    CHECK(ask(s.dns, name, "NS").additional == glue);
  }
}

TEST_CASE("60 instances: the record count and the truncation flag") {
  std::vector<naming::instance> many;
  many.reserve(60);
  for (int i = 0; i < 60; ++i)
    many.push_back(at("10.1.0." + std::to_string(i)));
  server s;
  s.put("many", many);
  const auto count = [&](server& of, std::string_view type, const how& by) {
    const auto got = ask(of.dns, "many.service.consul", type, by);
    CHECK(got.flags == "qr aa rd");
    return got.answers.size();
  };
  CHECK(count(s, "A", {}) == 3);
  CHECK(count(s, "A", {.edns = 512}) == 3);
  CHECK(count(s, "A", {.edns = 1232}) == 60);
  CHECK(count(s, "A", by_tcp) == 60);
  CHECK(count(s, "SRV", {}) == 3);
  CHECK(count(s, "SRV", by_tcp) == 60);
  const auto srv = ask(s.dns, "many.service.consul", "SRV", {.edns = 1232});
  CHECK(srv.bytes <= 1232);
  CHECK(srv.answers.size() >= 15);
  CHECK(srv.additional.size() == srv.answers.size());

  server telling(
      {.small_responses_max = 5, .addresses_max = 20, .sets_tc_flag = true});
  telling.put("many", many);
  const auto got = ask(telling.dns, "many.service.consul");
  CHECK(got.answers.size() == 5);
  CHECK(got.flags == "qr aa tc rd");
  CHECK(ask(telling.dns, "many.service.consul", "A", by_tcp).answers.size()
        == 20);
}

TEST_CASE("answers come in another order each time") {
  server s;
  std::set<texts> orders;
  for (int i = 0; i < 20; ++i)
    orders.insert(ask(s.dns, "web.service.consul").answers);
  CHECK(orders.size() == 2);
}

TEST_CASE("how long answers of a service may be kept") {
  const auto times = consul::service_ttl_rules::parse("web=10, web-* = 5,*=1");
  REQUIRE(times);
  CHECK(times->of("WEB") == 10);
  CHECK(times->of("web-shop") == 5);
  CHECK(times->of("other") == 1);
  CHECK(consul::service_ttl_rules::parse("")->of("x") == 0);
  for (const auto* bad : {"web", "=1", "web=x", "web=-1"})
    CHECK(!consul::service_ttl_rules::parse(bad));
  server s({.services = *times, .node_ttl = 7, .negative_ttl = 3});
  CHECK(ask(s.dns, "one.service.consul").answers
        == texts{"one.service.consul. 1 IN A 10.0.0.9"});
  CHECK(ask(s.dns, "0a000001.addr.consul").answers
        == texts{"0a000001.addr.consul. 7 IN A 10.0.0.1"});
  CHECK(ask(s.dns, "x.service.consul")
            .authority.front()
            .starts_with("consul. 3 IN SOA"));
}

TEST_CASE("a second domain has the same names") {
  server s({.other_domain = "corp.example"});
  CHECK(ask(s.dns, "one.service.corp.example", "SRV").answers
        == texts{"one.service.corp.example. 0 IN SRV 1 1 7001 "
                 "0a000009.addr.dc1.corp.example."});
}
