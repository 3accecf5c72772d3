// The routes under /muster/v1/policies.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/rollout/plan.hpp"
#include "protocols/apis/changes/approvers.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/apis/changes/distribution.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::changes {

namespace {
namespace policy_routes {

using common::context;
using frontend::as_json;
using frontend::consistency;
using model::policy_domain;
namespace policies = model::policies;
namespace wire = pb::policies;

/// JSON escapes can make a schema several times as long.
constexpr std::size_t request_bytes_max = 4 * policies::policy_bytes_max;
constexpr std::string_view scope_params[] = {"api", "scope"};

/// The stored schemas are complete, so older members can evaluate them too.
result<void> embed_references(wire::Policy& policy) {
  std::vector<validation::schema_text> files;
  for (const auto& file : policy.references().files())
    files.push_back({file.name(), file.schema()});
  if (std::cmp_greater(files.size(), policies::rules_max)
      || std::ranges::count(files, "", &validation::schema_text::name) != 0)
    return fail(errc::invalid_argument,
                "schemas can refer to 100 files, each of which needs a name");
  if (!files.empty())
    for (auto& rule : *policy.mutable_schemas()) {
      auto joined = validation::join_schema(
          {rule.name().empty() ? rule.pattern() : rule.name(), rule.schema()},
          files);
      if (!joined)
        return fail(errc::invalid_argument, to_utf8(joined.error().message));
      rule.set_schema(std::move(*joined));
    }
  policy.clear_references();
  return policies::check_policy(policy);
}

result<void> check_schemas(const wire::Policy& policy) {
  for (const auto& rule : policy.schemas()) {
    const auto name = rule.name().empty() ? rule.pattern() : rule.name();
    if (common::blank(rule.schema()))
      return fail(errc::invalid_argument, name + ": the schema is empty");
    if (const auto fine = validation::check_schema(rule.schema()); !fine)
      return fail(errc::invalid_argument,
                  name + ": " + to_utf8(fine.error().message));
  }
  return {};
}

wire::Stamp stamp_of(const context& call, wire::Scope scope) {
  wire::Stamp out;
  *out.mutable_scope() = std::move(scope);
  if (const auto& who = call.request.caller.who)
    out.set_author(to_utf8(who->name));
  return out;
}

async<wire::Policy> read_policy(context& call, const wire::Scope& scope) {
  MUSTER_CO_TRY(check_environment(call, scope));
  wire::Policy policy;
  MUSTER_CO_TRY(frontend::read_body(call, policy));
  *policy.mutable_stamp() = stamp_of(call, scope);
  for (auto& rule : *policy.mutable_formats())
    rule.set_format(
        validation::format_named(rule.format()).value_or(rule.format()));
  MUSTER_CO_TRY(policies::check_policy(policy));
  MUSTER_CO_TRY(co_await check_queries(call, policy.rollout()));
  if (policy.has_approval() && !call.dependencies<api_context>().has_accounts)
    co_return fail(errc::failed_precondition,
                   "approval needs authentication, because anyone could "
                   "approve without it; enable core.auth.enabled first");
  std::function<result<void>()> job = [&]() -> result<void> {
    MUSTER_TRY(embed_references(policy));
    return check_schemas(policy);
  };
  MUSTER_CO_TRY(co_await common::run_on_worker(std::move(job)));
  co_return policy;
}

async<wire::Policy> stored_policy(context& call, const wire::Scope& scope) {
  wire::Read query;
  *query.mutable_policy() = scope;
  const auto first = store_of(call, 0);
  auto found =
      co_await first.read<policy_domain>(query, consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (!found->has_policy() || found->policy().stamp().is_removed())
    co_return fail(errc::not_found,
                   policies::scope_in_words(scope) + " has no policy");
  co_return std::move(*found->mutable_policy());
}

/// An account that was granted the reading of policies needs no other
/// credentials for that.
result<void> admit_reader(const context& call) {
  const auto& caller = call.request.caller;
  const bool is_delegated =
      !access::may_everything(caller) && !frontend::account_of(caller).empty();
  return is_delegated ? result<void>{} : admit(call);
}

async<std::string> list(context& call) {
  MUSTER_CO_TRY(admit_reader(call));
  wire::Read query;
  query.set_stamps(true);
  const auto first = store_of(call, 0);
  const auto found =
      co_await first.read<policy_domain>(query, consistency::linearizable);
  MUSTER_CO_TRY(found);
  result<wire::Stamps> out;
  for (const auto& stamp : found->stamps())
    if ((!stamp.is_removed() || stamp.is_pending())
        && stamp.scope().api() != wire::Scope::CLUSTER)
      *out->add_policies() = stamp;
  co_return as_json(out);
}

async<std::string> show(context& call) {
  MUSTER_CO_TRY(admit_reader(call));
  const auto scope = read_scope(call);
  MUSTER_CO_TRY(scope);
  co_return as_json(co_await stored_policy(call, *scope));
}

async<std::string> set(context& call, const wire::Scope& scope) {
  auto policy = co_await read_policy(call, scope);
  MUSTER_CO_TRY(policy);
  auto& details = call.request.change_details;
  for (const auto& rule : policy->formats())
    details.add("format", rule.pattern() + '=' + rule.format());
  for (const auto& rule : policy->schemas())
    details.add("schema", rule.pattern() + '=' + rule.name());
  for (const auto& pattern : policy->exemptions())
    details.add("exempt", pattern);
  for (const auto& source : policy->trusted_sources())
    details.add("trust", source);
  if (const auto& rule = policy->approval(); policy->has_approval())
    details.add("approvers", rule.role() + '=' + std::to_string(rule.count()));
  for (const auto& pattern : policy->masks())
    details.add("mask", pattern);
  if (policy->strict())
    details.add("strict");
  if (policy->has_rollout())
    details.add("stages", rollout::stages_text(policy->rollout()));
  wire::Change change;
  *change.mutable_set() = std::move(*policy);
  co_return as_json(co_await change_everywhere(call, change));
}

async<std::string> remove(context& call, const wire::Scope& scope) {
  wire::Change change;
  *change.mutable_remove() = stamp_of(call, scope);
  co_return as_json(co_await change_everywhere(call, change));
}

struct position {
  std::uint64_t partition = 0;
  std::string key;
};

/// The text is opaque to clients.
std::string text_of(const position& at) {
  return encode(base64::url, key_codec::encode(at.partition, at.key));
}

result<position> read_position(const context& call, const wire::Scope& scope) {
  const bool is_partitioned = scope.api() == wire::Scope::NACOS;
  position out{is_partitioned ? 1U : 0U, {}};
  const auto text = call.request.params().get("from");
  if (text.empty())
    return out;
  const auto bytes = decode(base64::url, text);
  if (!bytes || !key_codec::decode(*bytes, out.partition, out.key)
      || out.partition > call.node.facts().partitions
      || (out.partition != 0) != is_partitioned)
    return fail(errc::invalid_argument,
                "from must be the field next of the previous page");
  return out;
}

/// Compares one page of the existing configs with the policy in the body, or
/// without a body, with the stored one.
async<std::string> check(context& call, const wire::Scope& scope) {
  const auto from = read_position(call, scope);
  MUSTER_CO_TRY(from);
  const bool is_stored = call.request.body.empty();
  auto reading =
      is_stored ? stored_policy(call, scope) : read_policy(call, scope);
  auto policy = co_await std::move(reading);
  MUSTER_CO_TRY(policy);
  if (!frontend::is_upgrade_complete(call.node, policy_domain::command_set))
    co_return fail(errc::failed_precondition,
                   "policies need all members to run this version of Muster");
  wire::Read query;
  *query.mutable_existing()->mutable_policy() = std::move(*policy);
  query.mutable_existing()->set_from(from->key);
  const auto partition = store_of(call, from->partition);
  auto found =
      co_await partition.read<policy_domain>(query, consistency::linearizable);
  MUSTER_CO_TRY(found);
  result<wire::Report> report = std::move(*found->mutable_report());
  if (!is_stored)
    report->clear_held();
  if (call.request.params().get("from").empty()) {
    const approver_count approvers(
        call.node, call.dependencies<api_context>().has_accounts);
    if (auto shortage =
            approvers.shortage_for(query.existing().policy().approval());
        !shortage.empty())
      report->add_notes(std::move(shortage));
  }
  for (const auto& document : found->documents()) {
    const auto inspected = co_await frontend::inspect_document(document);
    MUSTER_CO_TRY(inspected);
    const auto& [problem, warning] = *inspected;
    if (problem.empty() && warning.empty())
      continue;
    auto& finding =
        problem.empty() ? *report->add_warnings() : *report->add_violations();
    finding.set_config(document.config());
    finding.set_problem(problem + warning);
  }
  if (!found->next().empty())
    report->set_next(text_of({from->partition, found->next()}));
  else if (from->partition != 0
           && from->partition < call.node.facts().partitions)
    report->set_next(text_of({from->partition + 1, {}}));
  co_return as_json(report);
}

using operation = async<std::string> (*)(context&, const wire::Scope&);

async<std::string> run_on_scope(context& call, operation run) {
  // A check counts as a read, but it reports on the contents of configs.
  if (!access::may_everything(call.request.caller))
    co_return fail(errc::permission_denied,
                   "only an administrator can check or change a policy");
  MUSTER_CO_TRY(admit(call));
  const auto scope = read_scope(call);
  MUSTER_CO_TRY(scope);
  co_return co_await run(call, *scope);
}

template <operation Run>
async<std::string> on_scope(context& call) {
  return run_on_scope(call, Run);
}

/// Only reading can be granted to other users than administrators.
template <async<std::string> (*Run)(context&)>
constexpr common::route row(http::method verb, std::string_view pattern,
                            common::action what) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = {common::scope::accounts, what, common::resource::fixed,
                    "console/policies"},
          .call = &frontend::json_handler<Run>,
          .body_bytes_max = request_bytes_max};
}

using common::action;
using http::method;
constexpr common::route rows[] = {
    row<list>(method::get, "/v1/policies", action::read),
    row<show>(method::get, "/v1/policies/policy", action::read),
    row<on_scope<set>>(method::put, "/v1/policies/policy", action::write),
    row<on_scope<remove>>(method::del, "/v1/policies/policy", action::write),
    row<on_scope<check>>(method::post, "/v1/policies/check", action::read)};

} // namespace policy_routes
} // namespace

result<void> check_environment(const common::context& call,
                               const pb::policies::Scope& scope) {
  const auto& known = call.dependencies<api_context>().environments;
  if (scope.env().empty() || known.empty()
      || std::ranges::count(known, scope.env()) != 0)
    return {};
  return fail(errc::invalid_argument, "unknown environment " + scope.env()
                                          + "; this cluster has "
                                          + join(known, ", "));
}

async<pb::policies::Stamp>
change_everywhere(common::context& call, const pb::policies::Change& change) {
  const auto first = store_of(call, 0);
  const auto stored = co_await first.write<model::policy_domain>(change);
  auto stamp = frontend::decode_outcome<pb::policies::Stamp>(stored);
  MUSTER_CO_TRY(stamp);
  call.request.change_details.add("revision",
                                  std::to_string(stamp->revision()));
  const auto copied = co_await distribute(call.node, stamp->scope());
  if (!copied)
    co_return fail(errc::unknown,
                   "the change is stored, but not all partitions have it yet: "
                       + copied.error().message
                       + ". Muster keeps trying, and `musterctl status` warns "
                         "until it is done");
  stamp->set_is_pending(false);
  co_return stamp;
}

common::product policy_product(std::shared_ptr<const api_context> shared) {
  return {.name = "changes",
          .context_path = "/muster",
          .routes = policy_routes::rows,
          .parts = std::move(shared),
          .audit = {.params = policy_routes::scope_params}};
}

} // namespace muster::changes
