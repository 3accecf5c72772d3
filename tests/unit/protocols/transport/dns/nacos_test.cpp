#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "protocols/apis/nacos/dns/zone.hpp"
#include "tests/unit/protocols/transport/dns/asking.hpp"

using namespace dns_test;
using namespace muster;
using texts = std::vector<std::string>;

namespace {

struct server : registry {
  server() {
    put("web", {weighing(at("10.0.0.7", 80), 2.5), at("2001:db8::6", 81)});
    put({"public", "ORDER", "web"}, {at("10.0.0.8")});
    put({"dev", "ORDER", "web"}, {at("10.0.0.9")});
  }
  dns::responder make() {
    return {{nacos::make_dns_zone(
                 std::make_shared<dns::services>(directory, time),
                 {.suffixes = {"svc.muster.local", "svc.batata.local"},
                  .own_ip = "10.0.0.1"})
                 .value()},
            false,
            1};
  }
  dns::responder dns = make();
  texts addresses(std::string_view name, std::string_view type = "A") {
    return last_fields(ask(dns, name, type, by_tcp).answers);
  }
};

const texts soa{"svc.muster.local. 5 IN SOA 0a000001.addr.svc.muster.local. "
                "hostmaster.svc.muster.local. 1800000000 3600 600 86400 5"};

} // namespace

TEST_CASE("addresses of a service, by family") {
  server s;
  const auto got = ask(s.dns, "web.svc.muster.local");
  CHECK(got.code == "NOERROR");
  CHECK(got.flags == "qr aa rd");
  CHECK(got.answers == texts{"web.svc.muster.local. 5 IN A 10.0.0.7"});
  CHECK(s.addresses("web.svc.batata.local", "AAAA") == texts{"2001:db8::6"});
}

TEST_CASE("groups and namespaces stand behind the name, in any spelling") {
  server s;
  CHECK(s.addresses("web.DEFAULT_GROUP.svc.muster.local") == texts{"10.0.0.7"});
  CHECK(s.addresses("web.default_group.svc.muster.local") == texts{"10.0.0.7"});
  CHECK(s.addresses("WEB.order.svc.muster.local") == texts{"10.0.0.8"});
  CHECK(s.addresses("web.ORDER.public.svc.muster.local") == texts{"10.0.0.8"});
  CHECK(s.addresses("web.order.DEV.svc.muster.local") == texts{"10.0.0.9"});
  CHECK(s.addresses("ORDER@@web.svc.muster.local") == texts{"10.0.0.8"});
}

TEST_CASE("a service whose name has dots: the longest one counts") {
  server s;
  s.put("com.shop.Cart", {at("10.0.1.1")});
  CHECK(s.addresses("com.shop.cart.svc.muster.local") == texts{"10.0.1.1"});
  s.put({"public", "ORDER", "a"}, {at("10.0.1.2")});
  CHECK(s.addresses("a.ORDER.svc.muster.local") == texts{"10.0.1.2"});
  s.put("a.ORDER", {at("10.0.1.3")});
  CHECK(s.addresses("a.ORDER.svc.muster.local") == texts{"10.0.1.3"});
}

TEST_CASE("the exact spelling wins, then the lowercase one") {
  server s;
  s.put("Web", {at("10.0.2.1")});
  CHECK(s.addresses("Web.svc.muster.local") == texts{"10.0.2.1"});
  CHECK(s.addresses("web.svc.muster.local") == texts{"10.0.0.7"});
  CHECK(s.addresses("wEB.svc.muster.local") == texts{"10.0.0.7"});
}

TEST_CASE("a name with capitals is found within a second of its registration") {
  server s;
  CHECK(s.addresses("cart.svc.muster.local").empty());
  s.put("Cart", {at("10.0.2.2")});
  CHECK(s.addresses("Cart.svc.muster.local") == texts{"10.0.2.2"});
  s.time.pass(milliseconds{1000});
  CHECK(s.addresses("cart.svc.muster.local") == texts{"10.0.2.2"});
}

TEST_CASE("SRV records lead to names that have the address") {
  server s;
  const auto got = ask(s.dns, "_web._tcp.svc.muster.local", "SRV", by_tcp);
  auto answers = got.answers;
  std::ranges::sort(answers);
  CHECK(answers
        == texts{"_web._tcp.svc.muster.local. 5 IN SRV 0 100 81 "
                 "20010db8000000000000000000000006.addr.svc.muster.local.",
                 "_web._tcp.svc.muster.local. 5 IN SRV 0 250 80 "
                 "0a000007.addr.svc.muster.local."});
  CHECK(last_fields(got.additional) == texts{"10.0.0.7", "2001:db8::6"});
  CHECK(s.addresses("0A000007.addr.svc.muster.local") == texts{"10.0.0.7"});
  CHECK(s.addresses("20010db8000000000000000000000006.addr.svc.muster.local",
                    "AAAA")
        == texts{"2001:db8::6"});
}

TEST_CASE("metadata is what TXT records have, and the priority of SRV") {
  server s;
  s.put("m", {with(at("10.0.3.1"), {{"priority", "7"}, {"zone", "a b"}})});
  CHECK(ask(s.dns, "m.svc.muster.local", "TXT").answers
        == texts{"m.svc.muster.local. 5 IN TXT \"priority=7\" \"zone=a b\""});
  CHECK(ask(s.dns, "m.svc.muster.local", "SRV").answers
        == texts{"m.svc.muster.local. 5 IN SRV 7 100 8080 "
                 "0a000301.addr.svc.muster.local."});
  s.put("long", {with(at("10.0.3.2"), {{"k", std::string(300, 'x')}})});
  CHECK(ask(s.dns, "long.svc.muster.local", "TXT", by_tcp).answers
        == texts{"long.svc.muster.local. 5 IN TXT \"k=" + std::string(253, 'x')
                 + "\" \"" + std::string(47, 'x') + "\""});
}

TEST_CASE("one cluster of a service") {
  server s;
  auto other = at("10.0.4.2");
  other.cluster = "north";
  s.put("c", {at("10.0.4.1"), other});
  CHECK(s.addresses("c.svc.muster.local") == texts{"10.0.4.1", "10.0.4.2"});
  CHECK(s.addresses("NORTH._c.c.svc.muster.local") == texts{"10.0.4.2"});
  CHECK(s.addresses("north._c.c.DEFAULT_GROUP.public.svc.muster.local")
        == texts{"10.0.4.2"});
}

TEST_CASE("only instances that clients call: healthy, enabled, with a weight") {
  server s;
  auto off = at("10.0.5.3");
  off.enabled = false;
  const std::vector<naming::instance> all{at("10.0.5.1"), sick(at("10.0.5.2")),
                                          off, weighing(at("10.0.5.4"), 0)};
  s.put("h", all);
  CHECK(s.addresses("h.svc.muster.local") == texts{"10.0.5.1"});
  // Too few are left: clients are given the others, too.
  s.put({"public", "DEFAULT_GROUP", "p"}, all, 0.9);
  CHECK(s.addresses("p.svc.muster.local") == texts{"10.0.5.1", "10.0.5.2"});
}

TEST_CASE("an empty result is distinct from NXDOMAIN") {
  server s;
  s.put("down", {sick(at("10.0.6.1"))});
  const struct {
    std::string name, type, code;
  } rows[] = {
      {"down.svc.muster.local", "A", "NOERROR"},
      {"web.svc.muster.local", "MX", "NOERROR"},
      {"web.order.svc.muster.local", "AAAA", "NOERROR"},
      {"none.svc.muster.local", "A", "NXDOMAIN"},
      {"svc.muster.local", "A", "NOERROR"},
      // Above services: a resolver that walks down may not stop here.
      {"order.svc.muster.local", "A", "NOERROR"},
      {"dev.svc.muster.local", "NS", "NOERROR"},
      {"order.dev.svc.muster.local", "A", "NOERROR"},
      {"addr.svc.muster.local", "A", "NOERROR"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.name);
    const auto got = ask(s.dns, row.name, row.type);
    CHECK(got.code == row.code);
    CHECK(got.answers.empty());
    CHECK(got.authority == soa);
  }
}

TEST_CASE("the domain itself: SOA and NS") {
  server s;
  CHECK(ask(s.dns, "svc.muster.local", "SOA").answers == soa);
  const auto ns = ask(s.dns, "svc.muster.local", "NS");
  CHECK(ns.answers
        == texts{"svc.muster.local. 5 IN NS 0a000001.addr.svc.muster.local."});
  CHECK(ns.additional
        == texts{"0a000001.addr.svc.muster.local. 5 IN A 10.0.0.1"});
}

TEST_CASE("ANY is answered as RFC 8482 says") {
  server s;
  CHECK(ask(s.dns, "web.svc.muster.local", "ANY").answers
        == texts{"web.svc.muster.local. 5 IN HINFO \"RFC8482\" \"\""});
}

TEST_CASE("an address leads back to its services") {
  server s;
  CHECK(s.addresses("7.0.0.10.in-addr.arpa", "PTR")
        == texts{"web.svc.muster.local."});
  CHECK(s.addresses("9.0.0.10.in-addr.arpa", "PTR")
        == texts{"web.ORDER.dev.svc.muster.local."});
  CHECK(s.addresses("6.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0."
                    "1.0.0.2.ip6.arpa",
                    "PTR")
        == texts{"web.svc.muster.local."});
  CHECK(ask(s.dns, "1.1.1.1.in-addr.arpa", "PTR").code == "NXDOMAIN");
  // It has moved: the old address is no longer returned.
  s.put("web", {at("10.0.0.77")});
  CHECK(s.addresses("7.0.0.10.in-addr.arpa", "PTR").empty());
}

TEST_CASE(
    "an instance with a host's name is an alias, if there is no address") {
  server s;
  s.put("host", {at("app.example.org", 90)});
  CHECK(ask(s.dns, "host.svc.muster.local").answers
        == texts{"host.svc.muster.local. 5 IN CNAME app.example.org."});
  CHECK(ask(s.dns, "host.svc.muster.local", "SRV").answers
        == texts{"host.svc.muster.local. 5 IN SRV 0 100 90 app.example.org."});
  s.put("host", {at("app.example.org", 90), at("10.0.7.1")});
  CHECK(s.addresses("host.svc.muster.local") == texts{"10.0.7.1"});
  CHECK(s.addresses("host.svc.muster.local", "AAAA").empty());
}

TEST_CASE("100 instances: truncated over UDP, complete over TCP") {
  server s;
  std::vector<naming::instance> many;
  many.reserve(100);
  for (int i = 0; i < 100; ++i)
    many.push_back(at("10.1.0." + std::to_string(i)));
  s.put("many", many);
  const auto small = ask(s.dns, "many.svc.muster.local");
  CHECK(small.flags == "qr aa tc rd");
  CHECK(small.bytes <= 512);
  CHECK(small.answers.size() == 29);
  const auto wide = ask(s.dns, "many.svc.muster.local", "A", {.edns = 4096});
  CHECK(wide.flags == "qr aa tc rd");
  CHECK(wide.bytes <= 1232);
  CHECK(wide.answers.size() > 70);
  const auto all = ask(s.dns, "many.svc.muster.local", "A", by_tcp);
  CHECK(all.flags == "qr aa rd");
  CHECK(all.answers.size() == 100);
  // What SRV records lead to stays with them.
  const auto srv = ask(s.dns, "many.svc.muster.local", "SRV", {.edns = 1232});
  CHECK(srv.answers.size() > 5);
  CHECK(srv.answers.size() == srv.additional.size());
}

TEST_CASE("instances with a higher weight come first more often") {
  server s;
  s.put("w", {weighing(at("10.0.8.1"), 3), at("10.0.8.2")});
  std::map<std::string, int> first;
  for (int i = 0; i < 2000; ++i) {
    const auto got = ask(s.dns, "w.svc.muster.local").answers;
    REQUIRE(got.size() == 2);
    ++first[got.front()];
  }
  const auto often = first["w.svc.muster.local. 5 IN A 10.0.8.1"];
  CHECK(often > 1400); // 1500 on average, of which 100 are 5 deviations
  CHECK(often < 1600);
}

TEST_CASE("an invalid domain is refused as a suffix") {
  const registry none;
  const auto make = [&](std::vector<std::string> suffixes) {
    return nacos::make_dns_zone(
        std::make_shared<dns::services>(none.directory, none.time),
        {.suffixes = std::move(suffixes)});
  };
  CHECK(make({"a..b"}).error().message == "'a..b' is not a valid domain name");
  CHECK(!make({"."}));
  CHECK(!make({}));
}
