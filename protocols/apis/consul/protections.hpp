#pragma once

#include "protocols/apis/consul/module.hpp"
#include "protocols/frontend/module/foreign_protection.hpp"

/// The settings that protect Batata's Consul plugin.
namespace muster::consul::protections {

using namespace frontend::protections;

/// Muster allows by default, as Consul does, whereas Batata denies.
inline bool has_acls_with_chosen_default(const request& asked) {
  const auto& own = asked.node.settings.of<api_settings>();
  return own.acl_enabled
         && (own.denies() || !asked.written("consul.acl.default-policy").empty()
             || asked.written("plugin.consul.acl.default_policy") == "allow");
}

inline constexpr rule<> rules[] = {
    {"plugin.consul.acl.enabled", &is_not_off, &has_acls_with_chosen_default,
     "would allow the requests that Batata denies by default. Set "
     "consul.acl.enabled=true and consul.acl.default-policy=deny"},
};

} // namespace muster::consul::protections
