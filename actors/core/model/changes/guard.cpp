#include "actors/core/model/changes/guard.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/changes/writes.hpp"

namespace muster::model::changes {

namespace {
namespace guarding {

/// The proposer gets further documents when it repeats the command.
constexpr std::size_t request_bytes_max = std::size_t{8} << 20U;

struct review {
  std::optional<error> violation;
  pb::policies::Documents without_verdict;
};

review review_draft(const state_reader& before, const draft_state& after,
                    approval mode) {
  review out;
  std::size_t bytes = 0;
  auto& open = out.without_verdict;
  for (auto& document : documents_in(before, after, mode)) {
    const auto problem =
        document.problem().empty() ? before.get(
            policies::verdict_table, policies::verdict_key(document.digest()))
                                   : document.problem();
    if (problem && !problem->empty())
      return {policies::violation_of(document, *problem), {}};
    const auto is_same = [&document](const pb::policies::Document& other) {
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
  if (!policies::has_any_policy(state))
    return false;
  if (!command.has_config_publish() && !command.has_config_remove())
    return true;
  const auto& key = command.has_config_publish()
                        ? command.config_publish().key()
                        : command.config_remove().key();
  return state.get(
             policies::stamp_table::id,
             policies::scope_key(policies::nacos_scope(key.namespace_id())))
         || policies::announces_configs(state);
}

std::vector<pb::policies::Document> documents_in(const state_reader& before,
                                                 const draft_state& after,
                                                 approval mode) {
  std::vector<pb::policies::Document> out;
  std::map<std::string, std::optional<pb::policies::Policy>> known;
  const auto find_policy = [&](const pb::policies::Scope& scope) {
    const auto [at, is_new] = known.try_emplace(policies::scope_key(scope));
    auto& policy = at->second;
    if (is_new)
      policy = policies::policy_table::get(before, at->first);
    return policy ? &*policy : nullptr;
  };
  const auto receive = [&out](const pb::policies::Policy& policy,
                              policies::served_config config) {
    if (auto document = policies::judge_config(policy, std::move(config)))
      out.push_back(std::move(*document));
  };
  const inspection rows{before, after, find_policy, receive};
  after.visit_changed([&rows](table_id table, std::string_view key) {
    for (const auto* api : config_apis())
      api->inspect(rows, table, key);
  });
  if (mode == approval::is_given)
    return out;
  // Validating a content would be wasted on a write that needs approval anyway,
  // but a problem such as an untrusted source says more.
  const auto has_problem = [](const pb::policies::Document& one) {
    return !one.problem().empty();
  };
  if (std::ranges::none_of(out, has_problem))
    if (auto missing = missing_approval(before, after, find_policy))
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
  const auto notices = config_notices(step, draft);
  draft.write_to(step.state);
  announce_all(step, notices, out);
  return out;
}

std::optional<error> find_violation(const state_reader& before,
                                    const draft_state& after, approval mode) {
  if (!policies::has_any_policy(before))
    return std::nullopt;
  return guarding::review_draft(before, after, mode).violation;
}

std::optional<error>
attempt(const apply_step& step,
        const std::function<void(const apply_step&)>& change) {
  if (!policies::has_any_policy(step.state)) {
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

void set_held(state_writer& state, const pb::policies::Scope& scope,
              std::string_view path, const std::optional<error>& violation) {
  const auto key = policies::scope_key(scope).append(path);
  if (!violation) {
    if (state.get(policies::held_table::id, key))
      policies::held_table::erase(state, key);
    return;
  }
  pb::policies::Held row;
  *row.mutable_scope() = scope;
  row.mutable_finding()->set_config(to_utf8(path));
  row.mutable_finding()->set_problem(violation->message);
  policies::held_table::put(state, key, row);
}

} // namespace muster::model::changes
