#include "actors/core/model/policy/guard.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/writes.hpp"
#include "actors/core/model/checks/domain.hpp"
#include "actors/core/model/consul/domain.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/policy/domain.hpp"
#include "actors/core/model/policy/inspector.hpp"

namespace muster::model::policies {

namespace {
namespace guarding {

/// The proposer gets further documents when it repeats the command.
constexpr std::size_t request_bytes_max = std::size_t{8} << 20U;

/// A command that is not listed here is guarded, so a new one cannot bypass a
/// policy. The list only spares frequent commands the cost of a draft.
bool may_serve_configs(const pb::Command& command) {
  switch (command.body_case()) {
  case pb::Command::kCatalog:
  case pb::Command::kHistoryTrim:
  case pb::Command::kInstancePut:
  case pb::Command::kInstanceRemove:
  case pb::Command::kOverridePut:
  case pb::Command::kServicePut:
    return false;
  case pb::Command::kPacked: {
    const auto domain = command.packed().domain();
    return domain != memory_domain::number && domain != lock_domain::number
           && domain != checks_domain::number && domain != consul_domain::number
           && domain != policy_domain::number;
  }
  default:
    return true;
  }
}

struct review {
  std::optional<error> violation;
  wire::Documents without_verdict;
};

review review_draft(const state_reader& before, const draft_state& after,
                    approval mode) {
  review out;
  std::size_t bytes = 0;
  auto& open = out.without_verdict;
  for (auto& document : documents_in(before, after, mode)) {
    const auto problem =
        document.problem().empty()
            ? before.get(verdict_table, verdict_key(document.digest()))
            : document.problem();
    if (problem && !problem->empty())
      return {violation_of(document, *problem), {}};
    const auto is_same = [&document](const wire::Document& other) {
      return other.digest() == document.digest();
    };
    if (problem || bytes >= request_bytes_max
        || open.all_size() == policy_domain::verdicts_max
        || std::ranges::any_of(open.all(), is_same))
      continue;
    bytes += document.ByteSizeLong();
    *open.add_all() = std::move(document);
  }
  return out;
}

} // namespace guarding
} // namespace

bool needs_guard(const state_reader& state, const pb::Command& command) {
  if (!guarding::may_serve_configs(command) || !has_any_policy(state))
    return false;
  if (!command.has_config_publish() && !command.has_config_remove())
    return true;
  const auto& key = command.has_config_publish()
                        ? command.config_publish().key()
                        : command.config_remove().key();
  return state.get(stamp_table::id, scope_key(nacos_scope(key.namespace_id())))
         || announces_configs(state);
}

std::vector<wire::Document> documents_in(const state_reader& before,
                                         const draft_state& after,
                                         approval mode) {
  std::vector<wire::Document> out;
  std::map<std::string, std::optional<wire::Policy>> known;
  const auto find_policy = [&](const wire::Scope& scope) {
    const auto [at, is_new] = known.try_emplace(scope_key(scope));
    auto& policy = at->second;
    if (is_new)
      policy = policy_table::get(before, at->first);
    return policy ? &*policy : nullptr;
  };
  inspector rows(before, after, find_policy,
                 [&out](const wire::Policy& policy, served_config config) {
                   if (auto document = judge_config(policy, std::move(config)))
                     out.push_back(std::move(*document));
                 });
  after.visit_changed([&rows](table_id table, std::string_view key) {
    rows.inspect(table, key);
  });
  if (mode == approval::is_given)
    return out;
  // Validating a content would be wasted on a write that needs approval anyway,
  // but a problem such as an untrusted source says more.
  const auto has_problem = [](const wire::Document& one) {
    return !one.problem().empty();
  };
  if (std::ranges::none_of(out, has_problem))
    if (auto missing = changes::missing_approval(before, after, find_policy))
      return {std::move(*missing)};
  return out;
}

std::optional<applied> refusal_of(const apply_step& step,
                                  const draft_state& after, approval mode) {
  auto found = guarding::review_draft(step.state, after, mode);
  if (found.violation)
    return step.refuse(std::move(*found.violation));
  if (found.without_verdict.all().empty())
    return std::nullopt;
  auto request = step.refuse(errc::failed_precondition,
                             "the content must be validated for its policy",
                             error_reason::validation_required);
  request.result.data = to_bytes(found.without_verdict);
  return request;
}

applied apply_guarded(const apply_step& step,
                      const std::function<applied(const apply_step&)>& change) {
  draft_state draft(step.state);
  auto out = change({step.time_ms, step.partition, step.index, draft});
  if (auto refusal = refusal_of(step, draft, approval::is_checked))
    return std::move(*refusal);
  const auto notices = changes::config_notices(step, draft);
  draft.write_to(step.state);
  changes::announce_all(step, notices, out);
  return out;
}

std::optional<error> find_violation(const state_reader& before,
                                    const draft_state& after, approval mode) {
  if (!has_any_policy(before))
    return std::nullopt;
  return guarding::review_draft(before, after, mode).violation;
}

std::optional<error>
attempt(const apply_step& step,
        const std::function<void(const apply_step&)>& change) {
  if (!has_any_policy(step.state)) {
    change(step);
    return std::nullopt;
  }
  draft_state draft(step.state);
  change({step.time_ms, step.partition, step.index, draft});
  auto violation = find_violation(step.state, draft);
  if (!violation)
    draft.write_to(step.state);
  return violation;
}

void set_held(state_writer& state, const wire::Scope& scope,
              std::string_view path, const std::optional<error>& violation) {
  const auto key = scope_key(scope).append(path);
  if (!violation) {
    if (state.get(held_table::id, key))
      held_table::erase(state, key);
    return;
  }
  wire::Held row;
  *row.mutable_scope() = scope;
  row.mutable_finding()->set_config(to_utf8(path));
  row.mutable_finding()->set_problem(violation->message);
  held_table::put(state, key, row);
}

} // namespace muster::model::policies
