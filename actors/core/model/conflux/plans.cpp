#include <algorithm>
#include <limits>
#include <map>

#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"

/// Applies plans to rules, and retention policies to versions.
namespace muster::model::releases {

namespace {

/// Leaves gaps for rules that users insert later.
constexpr std::int64_t priority_step = 10;

std::int32_t as_priority(std::int64_t wanted) {
  using range = std::numeric_limits<std::int32_t>;
  return static_cast<std::int32_t>(
      std::clamp<std::int64_t>(wanted, range::min(), range::max()));
}

template <class Predicate>
void drop_rules(cx::Config& config, const Predicate& goes) {
  auto& rules = *config.mutable_rules();
  rules.erase(std::remove_if(rules.begin(), rules.end(), goes), rules.end());
}

void cancel_promotion(cx::Config& config) {
  config.clear_promoted_version();
  config.clear_promote_at_ms();
}

/// Cancels a pending promotion, which would overwrite this later decision.
void set_default(cx::Config& config, std::uint64_t version) {
  cancel_promotion(config);
  std::int32_t lowest = 0;
  for (auto& rule : *config.mutable_rules()) {
    if (rule.labels().empty())
      return rule.set_version(version);
    lowest = std::min(lowest, rule.priority());
  }
  auto& last = *config.add_rules();
  last.set_version(version);
  last.set_priority(lowest);
}

/// The canary replaces rules with the same labels and takes precedence over all
/// others.
void set_canary(cx::Config& config, const label_list& labels,
                std::uint64_t version) {
  drop_rules(config, [&labels](const cx::Rule& rule) {
    return rule.labels_size() == labels.size()
           && has_labels(rule.labels(), labels);
  });
  std::int32_t highest = 0;
  for (const auto& rule : config.rules())
    highest = std::max(highest, rule.priority());
  auto& canary = *config.add_rules();
  *canary.mutable_labels() = labels;
  canary.set_version(version);
  canary.set_priority(as_priority(highest + priority_step));
  auto& rules = *config.mutable_rules();
  std::rotate(rules.pointer_begin(), rules.pointer_end() - 1,
              rules.pointer_end());
}

bool is_canary_of(const cx::Rule& rule, std::uint64_t version) {
  return !rule.labels().empty() && rule.version() == version;
}

/// A canary rule that stayed would keep its clients from all later releases.
void promote(cx::Config& config, std::uint64_t version) {
  drop_rules(config, [version](const cx::Rule& rule) {
    return is_canary_of(rule, version);
  });
  set_default(config, version);
}

std::uint64_t default_version(const cx::Config& config) {
  const auto* rule = default_rule(config.rules());
  return rule ? rule->version() : 0;
}

void publish(const cx::Plan::Publish& what, std::uint64_t time_ms,
             cx::Config& config) {
  if (what.ends_canaries())
    return promote(config, what.version());
  if (what.canary_labels().empty())
    return set_default(config, what.version());
  set_canary(config, what.canary_labels(), what.version());
  if (what.make_default_after_mins() == 0)
    return;
  config.set_promoted_version(what.version());
  config.set_promote_at_ms(
      time_ms + std::uint64_t{what.make_default_after_mins()} * 60'000);
}

std::string_view kept_by(const cx::Retention& policy, std::uint64_t newer,
                         std::uint64_t age_ms) {
  if (policy.rules().empty())
    return "no retention policy";
  std::string_view why;
  for (const auto& rule : policy.rules()) {
    const bool keeps = rule.is_days()
                           ? age_ms < rule.amount() * releases_domain::day_ms
                           : newer < rule.amount();
    if (!keeps && policy.needs_all())
      return {};
    if (keeps && why.empty())
      why = rule.is_days() ? "within the retention period"
                           : "within the retention count";
  }
  return why;
}

} // namespace

std::uint64_t follow(const cx::Plan& plan, std::uint64_t time_ms,
                     cx::Config& config) {
  const auto default_before = default_version(config);
  if (plan.has_publish()) {
    publish(plan.publish(), time_ms, config);
  } else if (plan.has_rollback()) {
    if (plan.rollback().is_emergency())
      drop_rules(config,
                 [](const cx::Rule& rule) { return !rule.labels().empty(); });
    set_default(config, plan.rollback().version());
  } else {
    *config.mutable_rules() = plan.rules().rules();
  }
  const auto is_waiting = [&config](const cx::Rule& rule) {
    return is_canary_of(rule, config.promoted_version());
  };
  if (default_version(config) != default_before
      || std::none_of(config.rules().begin(), config.rules().end(), is_waiting))
    cancel_promotion(config);
  return plan.has_publish() ? plan.publish().version()
                            : default_version(config);
}

void make_canary_default(cx::Config& config) {
  promote(config, config.promoted_version());
}

std::vector<std::uint64_t> versions_in(const cx::Plan& plan) {
  if (plan.has_publish())
    return {plan.publish().version()};
  if (plan.has_rollback())
    return {plan.rollback().version()};
  std::vector<std::uint64_t> out;
  for (const auto& rule : plan.rules().rules())
    out.push_back(rule.version());
  return out;
}

void judge_versions(
    const state_reader& state, const cx::Config& config, std::uint64_t now_ms,
    const std::function<bool(const cx::Version&, std::string_view)>& visit) {
  std::map<std::uint64_t, std::string_view> needed;
  for (const auto& rule : config.rules())
    needed.emplace(rule.version(), "in use by a release rule");
  for (const auto& proposal : open_proposals(state, config.id()))
    for (const auto version : versions_in(proposal.plan()))
      needed.emplace(version, "in an open proposal");
  needed.emplace(config.latest_version(), "the latest version");
  std::uint64_t newer = 0;
  scan_prefix(state, versions::id, encode(config.id()),
              [&](std::string_view, std::string_view stored) {
                const auto row = versions::parse(stored);
                const auto age_ms = now_ms - std::min(now_ms, row.created_ms());
                const auto why = kept_by(config.retention(), newer++, age_ms);
                const auto need = needed.find(row.id());
                return visit(row, need == needed.end() ? why : need->second);
              });
}

} // namespace muster::model::releases
