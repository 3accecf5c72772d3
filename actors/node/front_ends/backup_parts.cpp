#include "actors/node/front_ends/backup_parts.hpp"

#include "actors/node/accounts.hpp"
#include "protocols/apollo/access/secrets.hpp"
#include "protocols/apollo/module.hpp"
#include "protocols/consul/http/effects.hpp"
#include "protocols/consul/v1/acl/resolution.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster {

namespace {

/// What Consul asks of whoever saves a snapshot. The default token does not
/// count: it is for those who reach Consul's port.
bool manages_acls(const api::node& node, const consul::v1::api_context& at,
                  std::string_view secret) {
  if (secret.empty() || !node.catalog())
    return false;
  const common::params none;
  consul::v1::call c{at, none};
  consul::refresh(c, node);
  try {
    c.who = consul::v1::resolve_token(c, secret);
  } catch (const consul::v1::refused&) {
    return false;
  }
  return c.may(access::action::write, consul::acl::kind::acl);
}

} // namespace

std::shared_ptr<const admin::backup_parts>
backup_parts_of(const front_end_parts& from) {
  auto& node = from.node;
  auto out = std::make_shared<admin::backup_parts>(from.tables, node.time());
  out->admit = [&node, acls = consul_with_acls(from),
                apollo_token =
                    from.chosen.of<apollo::api_settings>().admin_token.text,
                on = switches_of(from.chosen)](
                   const http::request& asked) -> result<void> {
    if (on.metrics && !on.any())
      return fail(errc::permission_denied,
                  "only the metrics require a login, so no administrator can "
                  "log in for a backup: set core.auth.admin.enabled");
    if (acls && !manages_acls(node, *acls, asked.header("X-Consul-Token")))
      return fail(errc::permission_denied,
                  "Consul ACLs are enabled: a backup needs a token with "
                  "acl:write, which musterctl takes from CONSUL_HTTP_TOKEN");
    // With accounts on the caller is an administrator, and so one of Apollo.
    if (!on.any() && !apollo_token.empty()
        && !apollo::is_same_secret(asked.header("X-Apollo-Token"),
                                   apollo_token))
      return fail(errc::permission_denied,
                  "apollo.admin-token is set: a backup contains Apollo's "
                  "access keys and needs that token, which musterctl takes "
                  "from APOLLO_TOKEN");
    return {};
  };
  out->hold_writes = [&node](milliseconds at_most) {
    node.hold_writes(at_most);
  };
  out->has_tables = [&node](partition_id partition) {
    const auto& figures = node.figures().partitions.at(partition.value);
    return figures.held.get() != 0 && figures.rebuilding.get() == 0;
  };
  out->data_format = storage::data_dir::format_version;
  return out;
}

} // namespace muster
