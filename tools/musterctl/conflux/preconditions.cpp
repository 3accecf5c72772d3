#include "tools/musterctl/conflux/preconditions.hpp"

#include <map>
#include <set>
#include <string_view>

namespace muster::ctl::conflux {

namespace {

/// Null if the tenant does not exist yet, or the user cannot see its quotas.
json::value tenant_status(const client& api_client, const std::string& tenant) {
  try {
    return api_client.find("/api/v1/tenants" + segment(tenant, "the tenant")
                           + "/status");
  } catch (const stop& refusal) {
    if (refusal.why.code != errc::permission_denied)
      throw;
    print_notice("The quotas of " + tenant
                 + " were not checked: " + refusal.why.message);
    return nullptr;
  }
}

std::int64_t new_versions(const plan& change) {
  std::set<std::string_view> contents;
  for (std::size_t i = 0; i < change.versions.size(); ++i)
    if (change.versions[i] == 0)
      contents.insert(change.wanted->rules[i].content);
  return std::ssize(contents);
}

/// The node deletes these versions when a new one would exceed the quota.
std::int64_t expired_versions(const client& api_client,
                              const json::value& config) {
  if (value_at(config, "retention_policy").is_null())
    return 0;
  const auto id = std::to_string(integer_at(config, "id"));
  return std::ssize(
      api_client.all("/api/v1/_cluster/gc/configs/" + id + "/preview?",
                     "versions_to_be_deleted"));
}

} // namespace

json::value send_if_unchanged(const client& api_client,
                              const json::value& config,
                              const std::string& method,
                              const std::string& below,
                              const json::object& body) {
  const auto path = path_by_id(config);
  if (const auto& etag = value_at(config, "etag"); !etag.is_null()) {
    // Some proxies drop the body of a DELETE.
    const auto query = encoded({{"if_etag", stringify(etag)}});
    return api_client.send(method, path + below + '?' + query,
                           body.empty() ? json::value() : json::value(body));
  }
  // A node of an older release cannot compare.
  const auto current = api_client.get(path);
  for (const auto* field : {"revision", "latest_version_id", "schema",
                            "retention_policy", "approval_settings"})
    if (value_at(current, field) != value_at(config, field))
      refuse("the config has changed since it was read",
             errc::failed_precondition);
  return api_client.send(method, path + below,
                         body.empty() ? json::value() : json::value(body));
}

std::vector<std::string> exceeded_quotas(const client& api_client,
                                         const std::vector<plan>& plans) {
  constexpr const char* versions_quota = "max_versions_per_config";
  std::map<std::string, std::vector<const plan*>> by_tenant;
  for (const auto& change : plans)
    if (new_versions(change) > 0)
      by_tenant[change.wanted->tenant].push_back(&change);
  std::vector<std::string> faults;
  for (const auto& [tenant, changes] : by_tenant) {
    const auto status = tenant_status(api_client, tenant);
    const auto& quotas = value_at(status, "quotas");
    const auto is_above = [&quotas](const char* quota, std::int64_t needed) {
      const auto limit = integer_at(quotas, quota);
      return limit != 0 && needed > limit;
    };
    const auto check_quota = [&](const plan& change, const char* quota,
                                 std::int64_t needed) {
      if (is_above(quota, needed))
        faults.push_back(change.wanted->path() + ": exceeds the tenant's quota "
                         + quota + '=' + stringify(quotas, quota));
    };
    auto configs =
        integer_at(value_at(status, "usage"), "current_config_count");
    for (const auto* change : changes) {
      if (change->there.is_null())
        check_quota(*change, "max_configs", ++configs);
      auto versions =
          integer_at(change->there, "version_count") + new_versions(*change);
      if (is_above(versions_quota, versions))
        versions -= expired_versions(api_client, change->there);
      check_quota(*change, versions_quota, versions);
    }
  }
  return faults;
}

} // namespace muster::ctl::conflux
