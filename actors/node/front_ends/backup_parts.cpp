#include "actors/node/front_ends/backup_parts.hpp"

#include "actors/node/accounts.hpp"
#include "protocols/consul/http/effects.hpp"
#include "protocols/consul/v1/acl/resolution.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster {

namespace {

/// Null if ACLs are off. A node whose own port for Consul is closed has the
/// cluster's tokens all the same.
std::shared_ptr<const consul::v1::door>
door_with_acls(const front_end_parts& from) {
  if (!from.chosen.consul.acl_enabled)
    return nullptr;
  if (from.consul)
    return from.consul;
  auto as_if_open = from.chosen;
  as_if_open.consul.enabled = true;
  return make_consul_door(as_if_open);
}

/// What Consul asks of whoever saves a snapshot. The default token does not
/// count: it is for those who reach Consul's port.
bool manages_acls(const api::node& node, const consul::v1::door& at,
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
  out->admit = [&node, acls = door_with_acls(from),
                on = switches_of(from.chosen)](
                   const http::request& asked) -> result<void> {
    if (on.metrics && !on.any())
      return fail(errc::permission_denied,
                  "accounts guard only the metrics, so no administrator can "
                  "log in for a back-up: set core.auth.admin.enabled");
    if (acls && !manages_acls(node, *acls, asked.header("X-Consul-Token")))
      return fail(errc::permission_denied,
                  "Consul's ACLs are on: a back-up needs a token with "
                  "acl:write, which musterctl takes from CONSUL_HTTP_TOKEN");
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
