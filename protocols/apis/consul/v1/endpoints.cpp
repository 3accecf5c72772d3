#include "protocols/apis/consul/v1/endpoints.hpp"

#include <string>
#include <variant>
#include <vector>

#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"

namespace muster::consul::v1 {

namespace {

void refuse_enterprise(const call& c, const char* name, const char* feature) {
  if (const auto value = c.get(name);
      !value.empty() && value != "default" && value != "*")
    refuse(400, "Invalid query parameter: " + quote(name) + " - " + feature
                    + " are a Consul Enterprise feature");
}

void admit(const endpoint& to, call& c) {
  if (!c.at.acl_enabled) {
    if (to.is(of_acls))
      refuse(401, "ACL support disabled");
    if (to.is(of_cluster) && c.at.has_accounts)
      refuse(403, "Permission denied: this cluster has accounts, so this "
                  "request needs a token (consul.acl.enabled)");
    return;
  }
  c.who = resolve_token(c, c.secret);
  if (!c.who && !to.is(tokenless))
    refuse(403, is_bootstrapped(c)
                    ? "ACL not found"
                    : "ACL system must be bootstrapped before making any "
                      "requests that require authorization: ACL not found");
  // A default policy of allow must not open what the accounts protect.
  if (to.is(of_cluster) && c.at.has_accounts
      && c.at.otherwise == acl::default_policy::allow)
    c.require(action::write, kind::acl);
  const auto [what, of] = to.needs;
  if (of == kind::agent)
    c.require(what, of,
              (to.is(of_cluster) ? own_host(c) : agent_host(c)).name());
  else if (!acl::has_names(of))
    c.require(what, of);
}

/// Whether the reply changes or reveals something although the handler has not
/// checked the row's permission. No effect has been carried out yet.
bool skips_check(const endpoint& to, const call& c, const reply& said) {
  if (!c.at.acl_enabled || c.checked >= to.needs.what || said.status >= 400
      || std::holds_alternative<handed_over>(said.effect))
    return false;
  // An empty list contains nothing to check.
  const bool is_empty = !said.kept
                        && (said.body.empty() || said.body == "[]"
                            || said.body == "{}" || said.body == "null");
  return to.needs.what == action::write || !is_empty;
}

} // namespace

endpoint_list endpoints() {
  static const auto all = [] {
    std::vector<endpoint> out;
    for (const auto some :
         {kv_endpoints(), session_endpoints(), txn_endpoints(),
          health_endpoints(), catalog_endpoints(), agent_service_endpoints(),
          agent_endpoints(), query_endpoints(), event_endpoints(),
          coordinate_endpoints(), config_endpoints(), intention_endpoints(),
          connect_endpoints(), operator_endpoints(), snapshot_endpoints(),
          token_endpoints(), policy_endpoints(), login_endpoints(),
          console_endpoints()})
      out.insert(out.end(), some.begin(), some.end());
    return out;
  }();
  return all;
}

reply dispatch(const endpoint& to, call& c) {
  c.is_filtered = false;
  auto out = run([&] {
    if (to.is(scoped) && !c.at.has_namespaces)
      refuse_enterprise(c, "ns", "Namespaces");
    if (to.is(scoped))
      refuse_enterprise(c, "partition", "Partitions");
    c.remote = nullptr;
    const bool is_remote = !to.pattern.starts_with("/v1/agent/")
                           && is_for_other(c, c.get("dc"))
                           && !to.pattern.ends_with("/datacenters");
    // The other datacenter checks the token.
    if (is_remote && !is_served_by_copy(to, c))
      return forwarded(c, to.pattern);
    c.checked = action::none;
    admit(to, c);
    enter_namespace(to, c);
    if (is_remote)
      enter_copy(c, c.remote);
    auto said = to.handle(c);
    if (skips_check(to, c, said))
      refuse(500, "internal error: the handler of " + std::string(to.pattern)
                      + " did not check the token's permissions");
    return said;
  });
  if (to.is(index_on_errors) && (out.status == 403 || out.status == 500))
    out.index = 1;
  return out;
}

} // namespace muster::consul::v1
