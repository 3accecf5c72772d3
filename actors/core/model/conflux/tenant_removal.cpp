#include <algorithm>
#include <string>
#include <utility>

#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/model/policy/tables.hpp"
#include "actors/core/model/rows.hpp"

/// Deletes tenants, and the applications that they have declared.
namespace muster::model::releases {

result<void> remove_tenant(work& on, const std::string& name) {
  const auto tenant = tenants::get(on.state, encode(name));
  if (!tenant)
    return fail(errc::not_found, "there is no tenant " + name);
  if (has_rows(on.state, configs::id, encode(name)))
    return fail(
        errc::failed_precondition,
        "tenant " + name
            + " still has configs; list them with GET /mgt/configs?tenant="
            + name + ", and delete each with DELETE /mgt/configs/ID");
  // Its approval would publish into a later tenant of this name.
  const auto scope = policies::scope_key(policies::conflux_scope(name));
  if (has_rows(on.state, proposal_index::id, changes::open_prefix(scope)))
    return fail(errc::failed_precondition,
                "tenant " + name
                    + " has open changes; find them with `musterctl change "
                      "list --tenant "
                    + name + "`, and reject them");
  const auto hooks = webhooks::read_by<webhooks_by_tenant>(
      on.state, encode(name), {}, releases_domain::webhooks_max);
  for (const auto& [key, hook] : hooks.rows)
    MUSTER_TRY(remove_webhook(on, hook.id()));
  on.out.clear_webhook();
  tenants::erase(on.state, encode(name));
  return {};
}

result<void> remove_application(work& on,
                                const cx::Change::RemoveApplication& change) {
  auto tenant = tenants::get(on.state, encode(change.tenant()));
  if (!tenant)
    return fail(errc::not_found, "there is no tenant " + change.tenant());
  if (has_rows(on.state, configs::id, encode(change.tenant(), change.name())))
    return fail(errc::failed_precondition,
                "application " + change.name()
                    + " still has configs; delete them first");
  auto& declared = *tenant->mutable_applications();
  const auto found = std::ranges::find(std::as_const(declared), change.name());
  if (found == declared.cend())
    return fail(errc::not_found, "tenant " + change.tenant()
                                     + " has no application " + change.name());
  declared.erase(found);
  tenants::put(on.state, encode(change.tenant()), *tenant);
  *on.out.mutable_tenant() = std::move(*tenant);
  return {};
}

} // namespace muster::model::releases
