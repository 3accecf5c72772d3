#include "protocols/apis/conflux/operations/explain.hpp"

#include <set>
#include <string>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/rollout/selection.hpp"
#include "protocols/apis/conflux/operations/steps.hpp"
#include "protocols/apis/conflux/operations/views.hpp"

namespace muster::conflux {

namespace {
namespace explaining {

using frontend::delivery;
using kind = delivery::kind;

void describe(const pb::Found& found, const pb::Read::Labels& client,
              delivery& out) {
  if (found.configs().empty() || found.versions().empty()) {
    out.reason = found.configs().empty() ? "there is no such config"
                                         : "no release rule matches its labels";
    return;
  }
  out.version = std::to_string(found.versions(0).id());
  if (!found.selection().empty())
    out.rollout_seed = rollout::selection::parse(found.selection()).seed;
  if (!found.rule().labels().empty()) {
    out.gets = kind::gray;
    out.gray = join(found.rule().labels(), ",", [](const pb::Label& label) {
      return label.name() + '=' + label.value();
    });
    out.reason = "its labels match the rule " + out.gray;
  } else if (out.rollout_seed) {
    frontend::describe_selection(
        rollout::selection::parse(found.selection())
            .selects(client.client(),
                     model::releases::zone_in(client.labels())),
        out);
  } else {
    out.gets = kind::main;
    out.reason = found.configs(0).rules_size() > 1
                     ? "no rule with labels matches it"
                     : "the config has only its default release";
  }
}

/// Finds the config in the tenants that have a similar name.
awaitable<result<std::vector<frontend::neighbor>>>
find_namesakes(common::context& call,
               const muster::pb::changes::Target& config) {
  pb::Read listing;
  listing.set_tenants(true);
  listing.set_limit(model::releases_domain::rows_max);
  const auto listed = co_await read(call.node, call.request.meta, listing);
  MUSTER_CO_TRY(listed);
  std::vector<frontend::neighbor> out;
  for (const auto& tenant : listed->tenants()) {
    if (tenant.name() == config.space()
        || !frontend::is_near_name(config.space(), tenant.name()))
      continue;
    auto other = config;
    other.set_space(tenant.name());
    pb::Read query;
    *query.mutable_name() = model::releases::name_of_target(other);
    const auto found = co_await read(call.node, call.request.meta, query);
    MUSTER_CO_TRY(found);
    if (!found->configs().empty())
      out.push_back({std::move(other)});
  }
  co_return out;
}

} // namespace explaining
} // namespace

awaitable<result<std::vector<frontend::delivery>>>
explain_config(common::context& call, const muster::pb::changes::Target& config,
               const frontend::client_description& client) {
  using namespace explaining;
  pb::Read query;
  const auto name = *query.mutable_name() =
      model::releases::name_of_target(config);
  auto& described = *query.mutable_resolve();
  described.set_client(client.ip);
  for (const auto& [label_name, value] : client.labels) {
    auto& label = *described.add_labels();
    label.set_name(label_name);
    label.set_value(value);
  }
  const auto found = co_await read(call.node, call.request.meta, query);
  MUSTER_CO_TRY(found);
  std::vector<delivery> all{{.gets = kind::denied, .ip = client.ip}};
  auto& out = all.front();
  const auto* tenant = steps::tenant_in(*found);
  if (client.caller && !may(*client.caller, act::read, name)) {
    out.reason = client.is_anonymous
                     ? "it must authenticate"
                     : "it has no permission to read the config, and is told "
                       "that it does not exist";
    out.missing_permission = "read on " + object_of(name);
  } else if (tenant != nullptr && tenant->is_suspended()) {
    out.reason = "the tenant is suspended";
  } else {
    out.gets = kind::nothing;
    describe(*found, query.resolve(), out);
  }
  co_return all;
}

awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call,
               const muster::pb::changes::Target& config) {
  auto out = co_await explaining::find_namesakes(call, config);
  MUSTER_CO_TRY(out);
  std::set<std::uint64_t> listed;
  for (const auto& app : {config.group(), std::string()}) {
    pb::Read query;
    query.mutable_configs_below()->set_tenant(config.space());
    query.mutable_configs_below()->set_app(app);
    query.set_limit(model::releases_domain::rows_max);
    const auto found = co_await read(call.node, call.request.meta, query);
    MUSTER_CO_TRY(found);
    for (const auto& other : found->configs()) {
      if (!listed.insert(other.id()).second)
        continue;
      auto& target = out->emplace_back(frontend::neighbor{config}).config;
      target.set_group(other.name().app());
      target.set_env(other.name().env());
      target.set_name(other.name().name());
    }
  }
  co_return out;
}

} // namespace muster::conflux
