#include "actors/node/settings/joining.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>

#include "actors/core/base/join.hpp"
#include "actors/node/settings/member_list.hpp"
#include "actors/support/settings/values.hpp"

namespace muster {

namespace {

/// Whether another host could reach this address.
bool is_routable(const std::string& host) {
  return values::ip_address(host) == host && !host.starts_with("127.")
         && !host.starts_with("169.254.") && !host.starts_with("fe80:")
         && host != "0.0.0.0" && host != "::" && host != "::1";
}

bool has_join_options(const settings& s) {
  return !s.cluster.join.empty() || s.cluster.bootstrap_expect != 0;
}

/// Empty unless the member list takes the place of the join options.
std::vector<host_port> listed_founders(const settings& s) {
  if (has_join_options(s) || s.cluster.join_token.text.empty())
    return {};
  return configured_members(s)
      .value_or(std::nullopt)
      .value_or(std::vector<host_port>{});
}

} // namespace

bool joins_by_itself(const settings& s) {
  return has_join_options(s) || !listed_founders(s).empty();
}

std::vector<host_port> join_addresses(const settings& s) {
  if (!has_join_options(s))
    return listed_founders(s);
  return parse_member_list(s.cluster.join).value_or(std::vector<host_port>{});
}

std::uint32_t expected_founders(const settings& s) {
  return has_join_options(s)
             ? s.cluster.bootstrap_expect
             : static_cast<std::uint32_t>(listed_founders(s).size());
}

result<host_port> advertised_address(const settings& s) {
  if (const auto listed = listed_founders(s); !listed.empty())
    return own_member(listed, s);
  const auto port = s.server.port;
  if (!s.server.ip.empty())
    return host_port{s.server.ip, port};
  if (s.server.address != "0.0.0.0" && s.server.address != "::")
    return host_port{s.server.address, port};
  // Other names are not resolved, because one may stand for all nodes.
  auto own = own_hosts(s);
  for (const auto& each : join_addresses(s))
    if (each.port == port && std::ranges::find(own, each.host) != own.end())
      return each;
  std::erase_if(own, [](const auto& each) { return !is_routable(each); });
  const auto is_ipv6 = [](const std::string& each) {
    return each.contains(':');
  };
  if (s.server.address != "::" || !std::ranges::all_of(own, is_ipv6))
    std::erase_if(own, is_ipv6);
  if (own.size() == 1)
    return host_port{own.front(), port};
  const auto list = join(own, ", ");
  return fail(errc::failed_precondition,
              (own.empty() ? "this host has no address that others can reach"
                           : "this host has several addresses (" + list + ")")
                  + "; set --advertise to the name or IP address at which the "
                    "other nodes reach this one");
}

std::vector<mode_conflict> check_joining(settings& s) {
  auto& c = s.cluster;
  std::error_code unreadable;
  c.has_stored_ca = std::filesystem::exists(
      std::filesystem::path(s.storage.data_dir) / authority_note, unreadable);
  std::vector<mode_conflict> out;
  if (!c.join_token.text.empty() && (c.has_tls() || c.plaintext))
    out.push_back({"cluster.join-token",
                   std::string("makes the cluster create its own certificates, "
                               "which contradicts ")
                       + (c.plaintext ? "cluster.plaintext" : "cluster.tls.*")
                       + "; remove one of them"});
  if (!has_join_options(s))
    return out;
  const auto* key =
      c.join.empty() ? "cluster.bootstrap-expect" : "cluster.join";
  if (const auto parsed = parse_member_list(c.join); !parsed)
    out.push_back({key, parsed.error().message});
  if (s.server.standalone.value_or(false) || c.lookup == "standalone")
    out.push_back({key, "contradicts standalone mode; remove one of them"});
  if (const auto members = configured_members(s);
      (members && *members) || asks_address_server(s))
    out.push_back({key, "cannot be combined with a member list (member.list, "
                            + c.members_file
                            + " or an address server); remove one of them"});
  return out;
}

} // namespace muster
