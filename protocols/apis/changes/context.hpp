#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/module/change_source.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/webhooks/dispatcher.hpp"

/// What the routes of policies, changes and webhooks share.
namespace muster::changes {

template <class T>
using async = boost::asio::awaitable<result<T>>;

class prometheus_client;

struct api_context : common::product_dependencies {
  frontend::backup_check admit;
  bool has_accounts = false;
  common::auth_switches auth;
  /// Empty if this node serves no API that has environments.
  std::vector<std::string> environments;
  std::vector<std::shared_ptr<const frontend::change_source>> sources;
  std::shared_ptr<const frontend::webhook_targets> targets;
  std::shared_ptr<const prometheus_client> prometheus; ///< may be null
  const api::job_host* jobs = nullptr;
  std::string datacenter;
};

inline frontend::store store_of(const common::context& call,
                                std::uint64_t partition) {
  return {call.node, call.request.meta, partition_id{partition}};
}

/// These routes reach into all three APIs, each of which can have its own
/// credentials.
inline result<void> admit(const common::context& call) {
  return frontend::require_all_data(call.dependencies<api_context>().admit,
                                    call.request);
}

inline result<pb::policies::Scope> read_scope(const common::context& call) {
  const auto& params = call.request.params();
  return model::policies::scope_named(common::trim(params.get("api")),
                                      common::trim(params.get("scope")));
}

inline result<pb::changes::Target> named_target(const common::context& call) {
  const auto scope = read_scope(call);
  MUSTER_TRY(scope);
  return model::changes::target_named(
      *scope, common::trim(call.request.params().get("config")));
}

inline void name_in_audit(common::context& call,
                          const pb::changes::Target& target) {
  const auto scope = model::changes::scope_of(target);
  call.request.changed_resources.add(model::policies::api_name(scope) + '/'
                                     + model::policies::scope_name(scope) + '/'
                                     + model::changes::path_of(target));
}

/// Without accounts, only the credentials of the APIs protect their configs.
inline result<void> admit_caller(common::context& call) {
  call.admission->is_checked = true;
  if (!access::may_everything(call.request.caller)
      || !frontend::account_of(call.request.caller).empty())
    return {};
  return admit(call);
}

inline result<const frontend::change_source*>
source_for(const common::context& call, const pb::changes::Target& target) {
  for (const auto& source : call.dependencies<api_context>().sources)
    if (source->api() == target.api())
      return source.get();
  return fail(errc::failed_precondition,
              "the API "
                  + model::policies::api_name(model::changes::scope_of(target))
                  + " is not enabled on this node");
}

inline result<pb::changes::Target> read_target(common::context& call) {
  MUSTER_TRY(admit_caller(call));
  auto target = named_target(call);
  MUSTER_TRY(target);
  const auto source = source_for(call, *target);
  MUSTER_TRY(source);
  MUSTER_TRY((*source)->normalize(*target));
  name_in_audit(call, *target);
  return target;
}

inline bool has_scope(const common::context& call) {
  const auto& params = call.request.params();
  return params.find("api") || params.find("scope");
}

/// A mistyped value must not count as false.
inline result<bool> read_flag(const common::context& call, const char* name) {
  const auto value = call.request.params().find(name);
  if (value && *value != "true" && *value != "false")
    return fail(errc::invalid_argument,
                std::string(name) + " must be true or false");
  return value == "true";
}

/// Refuses queries that could only pause the rollout in its first stage.
async<void> check_queries(const common::context& call,
                          const pb::rollouts::Plan& plan);

/// Fails for an environment that the cluster does not have.
result<void> check_environment(const common::context& call,
                               const pb::policies::Scope& scope);

/// Stores a change of a policy or of the webhooks, and returns the new stamp
/// once all partitions have it.
async<pb::policies::Stamp>
change_everywhere(common::context& call, const pb::policies::Change& change);

/// The routes under `/muster/v1/policies`, `changes`, `masks`, `webhooks` and
/// `explain/config`.
common::product explain_product(std::shared_ptr<const api_context> shared);
common::product policy_product(std::shared_ptr<const api_context> shared);
common::product change_product(std::shared_ptr<const api_context> shared);
common::product mask_product(std::shared_ptr<const api_context> shared);
common::product webhook_product(std::shared_ptr<const api_context> shared);

} // namespace muster::changes
