#include "tools/agent/config/address_template.hpp"

#include <doctest/doctest.h>
#include <net/if.h>

using namespace muster;

namespace {

/// Evaluates the template for a host with Docker and two network cards.
std::string on_docker_host(std::string_view text) {
  const auto address = [](std::string name, std::string_view ip,
                          unsigned prefix_length, unsigned flags = IFF_UP) {
    const bool is_default = name == "eth1";
    return agent::conf::interface_address{std::move(name),
                                          *ip_address::parse(ip), prefix_length,
                                          flags, is_default};
  };
  const std::vector interfaces{
      address("lo", "127.0.0.1", 8, IFF_UP | IFF_LOOPBACK),
      address("eth0", "fe80::1", 64),
      address("eth0", "198.20.0.7", 24),
      address("eth1", "fd00::5", 64),
      address("eth1", "10.1.2.3", 24),
      address("docker0", "172.17.0.1", 16),
      address("virbr0", "192.168.122.1", 24, 0)};
  const auto expanded = agent::conf::expand_template(text, interfaces);
  return expanded ? *expanded : "error: " + expanded.error().message;
}

} // namespace

TEST_CASE("address templates select as go-sockaddr does") {
  constexpr std::pair<std::string_view, std::string_view> cases[] = {
      {"{{GetPrivateIP}}", "10.1.2.3"},
      {"{{ GetPublicIP }}", "198.20.0.7"},
      {"{{ GetPrivateIPs }}", "172.17.0.1 10.1.2.3 192.168.122.1 fd00::5"},
      {R"(127.0.0.1 {{ GetInterfaceIP "docker0" }})", "127.0.0.1 172.17.0.1"},
      {R"({{ GetInterfaceIP "^eth\\d" }})", "198.20.0.7"},
      {"{{ GetInterfaceIP `lo` }}", ""},
      {"{{ GetInterfaceIPs `eth0` }}", "198.20.0.7 fe80::1"},
      {R"({{ GetPrivateInterfaces | include "network" "172.16.0.0/12|10.0.0.0/8"
             | attr "address" }})",
       "172.17.0.1"},
      {"{{ GetAllInterfaces | include `network` `10.1.2.0/25` | attr "
       "`address` }}",
       ""},
      {"{{ GetPrivateInterfaces | exclude `type` `IPv6` | join `address` ` ` "
       "}}",
       "10.1.2.3 172.17.0.1"},
      {"{{ GetDefaultInterfaces | sort `type` | limit 1 | attr `address` }}",
       "10.1.2.3"},
      {"{{ GetAllInterfaces | include `flags` `loopback|up` | join `address` "
       "`,` }}",
       "127.0.0.1"},
      {"a {{- . | include `rfc` `1918` | sort `-address` | offset -1 | attr "
       "`address` -}} b",
       "a10.1.2.3b"},
      {"{{ GetAllInterfaces }}",
       "error: the pipeline must end with attr \"address\""},
      {"{{ GetAllInterfaces | math `address` `+1` | attr `address` }}",
       "error: unsupported call of \"math\""},
      {"{{ GetPrivateIP | limit 1 }}",
       "error: \"limit\" needs a list of interfaces, but gets text"},
      {"{{ GetInterfaceIP `(` }}", "error: unsupported pattern \"(\""},
      {"{{ GetInterfaceIP \"eth0 }}",
       "error: a string is malformed or not closed"},
      {"{{ | }}", "error: a function is missing"},
      {"{{ GetPrivateIP }", "error: \"}}\" is missing"}};
  for (const auto& [text, expected] : cases)
    CHECK_MESSAGE(on_docker_host(text) == expected, text);
}
