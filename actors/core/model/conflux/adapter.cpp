#include "actors/core/model/conflux/adapter.hpp"

#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/overlays.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/row_recorder.hpp"

namespace muster::model::releases {

namespace {
namespace conflux_configs {

using changes::inspection;
using changes::on_one_line;
using changes::Overlay;
using changes::served_parts;
using pb::changes::Target;
using policies::served_config;

std::optional<cx::Config> row_of(const state_reader& state,
                                 const Target& target) {
  return configs::get(state, key_of(name_of_target(target)));
}

std::string overlay_key(const cx::Name& name) {
  return encode("config") + key_of(name);
}

std::string overlay_base(const cx::Config& config) {
  const auto* rule = default_rule(config.rules());
  return std::to_string(config.id()) + ' '
         + std::to_string(rule != nullptr ? rule->version() : 0);
}

std::string clients_of(const cx::Rule& rule) {
  if (rule.labels().empty())
    return "default";
  return join(rule.labels(), ", ", [](const cx::Label& label) {
    return on_one_line(label.name(), "=,") + '='
           + on_one_line(label.value(), ",:");
  });
}

Target conflux_target(std::string_view key) {
  Target out;
  if (!key_codec::decode(key, *out.mutable_space(), *out.mutable_group(),
                         *out.mutable_env(), *out.mutable_name()))
    corrupt("a config's key does not parse");
  return out;
}

// -- what is validated --------------------------------------------------------

served_config conflux_version_of(const cx::Config& config,
                                 cx::Version version) {
  const auto& name = config.name();
  return {.path = name.app() + '/' + name.env() + '/' + name.name(),
          .content = std::move(*version.mutable_content()),
          .type = version.format(),
          .is_encrypted = version.has_envelope()};
}

void inspect_conflux_rules(const inspection& rows, std::string_view key) {
  const auto config = configs::get(rows.after, key);
  const auto* policy =
      config
          ? rows.find_policy(policies::conflux_scope(config->name().tenant()))
          : nullptr;
  if (policy == nullptr)
    return;
  std::set<std::string> known;
  if (const auto was = configs::get(rows.before, key))
    for (const auto& rule : was->rules())
      known.insert(to_bytes(rule));
  std::set<std::uint64_t> released;
  for (const auto& rule : config->rules())
    if (!known.contains(to_bytes(rule)))
      released.insert(rule.version());
  for (const auto id : released)
    if (auto version = with_content(rows.after, config->id(), id)) {
      auto served = conflux_version_of(*config, std::move(*version));
      if (config->versions() > 1)
        served.variant = " (version " + std::to_string(id) + ')';
      // The version may be older than the config's format.
      served.stored_type = config->format();
      served.sets_type = false;
      rows.receive(*policy, std::move(served));
    }
}

/// A version is checked when it is stored, so that its author gets the error
/// and not whoever approves or releases it.
void inspect_conflux_version(const inspection& rows, std::string_view key) {
  std::uint64_t config_id = 0;
  std::uint64_t inverted = 0;
  if (!key_codec::decode(key, config_id, inverted))
    corrupt("the key of a version does not parse");
  const auto config = config_with(rows.after, config_id);
  const auto* policy =
      config
          ? rows.find_policy(policies::conflux_scope(config->name().tenant()))
          : nullptr;
  auto version = policy != nullptr
                     ? with_content(rows.after, config_id, ~inverted)
                     : std::nullopt;
  if (!version)
    return;
  auto served = conflux_version_of(*config, std::move(*version));
  if (const auto was = config_with(rows.before, config_id))
    served.stored_type = was->format();
  rows.receive(*policy, std::move(served));
}

// -- actions ------------------------------------------------------------------

std::optional<cx::Change> conflux_body(const pb::Command& action) {
  return unpack<cx::Change>(releases_domain::number, action);
}

std::optional<pb::Command> conflux_undo(const state_reader& state,
                                        const Target& target,
                                        const cx::Change& change) {
  const auto config = row_of(state, target);
  if (!config || change.has_remove())
    return std::nullopt;
  if (!change.has_configure())
    return rules_action(*config);
  cx::Change undo;
  undo.mutable_configure()->set_config(config->id());
  undo.mutable_configure()->set_schema(config->schema());
  return changes::packed_action(releases_domain::number, undo);
}

class implementation final : public changes::config_api {
public:
  implementation()
      : config_api(Target::CONFLUX, pb::policies::Scope::CONFLUX) {}

  std::optional<Target> target_of(const state_reader& /*before*/,
                                  const state_reader& /*after*/, table_id table,
                                  std::string_view key) const override {
    return table == configs::id ? std::optional(conflux_target(key))
                                : std::nullopt;
  }

  std::vector<changes::row_range>
  ranges_of(const pb::policies::Scope& scope) const override {
    return {{configs::id, encode(scope.name())}};
  }

  served_parts served_by(const state_reader& state,
                         const Target& target) const override {
    const auto config = row_of(state, target);
    return config ? releases::served_by(state, *config) : served_parts{};
  }

  void inspect(const inspection& rows, table_id table,
               std::string_view key) const override {
    if (table == configs::id)
      inspect_conflux_rules(rows, key);
    else if (table == content_table)
      inspect_conflux_version(rows, key);
  }

  std::vector<pb::policies::Document>
  preview(const state_reader& state,
          const pb::policies::Read::Preview& query) const override {
    const auto policy = policies::policy_table::get(
        state, policies::scope_key(policies::conflux_scope(query.space())));
    std::vector<pb::policies::Document> out;
    if (!policy)
      return out;
    if (auto document = policies::judge_config(
            *policy, {.path = query.group() + '/' + query.data_id(),
                      .content = query.content(),
                      .type = query.type(),
                      .stored_type = query.stored_type(),
                      .is_encrypted = query.has_data_key()}))
      out.push_back(std::move(*document));
    return out;
  }

  std::optional<Overlay> candidate_in(const state_reader& after,
                                      const Target& target) const override {
    const auto row = row_of(after, target).value_or(cx::Config{});
    const auto* rule = default_rule(row.rules());
    const auto version = rule != nullptr
                             ? with_content(after, row.id(), rule->version())
                             : std::nullopt;
    if (!version)
      return std::nullopt;
    Overlay out;
    out.set_candidate(to_bytes(*version));
    return out;
  }

  std::optional<Overlay> overlay_of(const state_reader& state,
                                    const Target& target) const override {
    const auto row = row_of(state, target);
    return row ? releases::overlay_of(state, *row) : std::nullopt;
  }

  void serve_overlay(const apply_step& step, const Target& target,
                     std::optional<Overlay> overlay,
                     applied& out) const override {
    static constexpr std::array announced{release_table};
    row_recorder rows{step.state, announced};
    const auto name = name_of_target(target);
    const std::string nobody;
    work on{rows, step.time_ms, step.index.value, nobody};
    if (changes::store_overlay(rows, overlay_key(name),
                               row_of(rows, target).transform(overlay_base),
                               std::move(overlay)))
      announce_again(on, name);
    rows.emit_events(step, out);
  }

  std::string last_author(const state_reader& state,
                          const Target& target) const override {
    const auto release =
        current_releases::get(state, key_of(name_of_target(target)));
    return release ? release->actor() : "";
  }

  bool is_scheduled(const state_reader& before, const state_reader& after,
                    const Target& target) const override {
    auto config = row_of(before, target);
    if (!config || config->promoted_version() == 0)
      return false;
    make_canary_default(*config);
    return releases::served_by(before, *config) == served_by(after, target);
  }

  void retry_refused(const apply_step& step,
                     const pb::policies::Scope& scope) const override {
    const std::string nobody;
    work on{step.state, step.time_ms, step.index.value, nobody};
    if (scope.api() == pb::policies::Scope::NACOS)
      mirror_refused_again(on, scope.name());
  }

  std::span<const table_id> job_tables() const override {
    static constexpr std::array tables{maintenance_table};
    return tables;
  }

  bool can_hold(const pb::Command& action) const override {
    const auto change = conflux_body(action);
    return change
           && (change->has_create() || change->has_act()
               || change->has_configure() || change->has_remove());
  }

  pb::Command frozen(const state_reader& /*state*/, pb::Command action,
                     const std::string& author, const std::string& note,
                     bool /*is_reviewed*/) const override {
    auto change = conflux_body(action);
    if (!change)
      return action;
    change->set_actor(author);
    if (change->has_act())
      change->mutable_act()->mutable_plan()->set_comment(note);
    return changes::packed_action(releases_domain::number, *change);
  }

  std::optional<pb::Command> undo_of(const state_reader& state,
                                     const Target& target,
                                     const pb::Command& action) const override {
    const auto change = conflux_body(action);
    return change ? conflux_undo(state, target, *change) : std::nullopt;
  }

  std::optional<applied> run(const apply_step& step,
                             const pb::Command& action) const override {
    return domain_list<releases_domain>::apply(step, action);
  }

  std::uint64_t proposal_in(const pb::Command& action,
                            const outcome& done) const override {
    cx::Changed changed;
    return conflux_body(action) && changed.ParseFromString(done.data)
               ? changed.proposal().id()
               : 0;
  }

  pb::Command execution_of(std::uint64_t proposal,
                           const std::string& actor) const override {
    cx::Change change;
    change.set_actor(actor);
    change.mutable_decide()->set_proposal(proposal);
    change.mutable_decide()->set_to(cx::Proposal::EXECUTED);
    return changes::packed_action(releases_domain::number, change);
  }

  bool rehearse(const apply_step& step,
                const pb::changes::Change& proposal) const override {
    work execution{step.state, step.time_ms, step.index.value,
                   proposal.author()};
    return execute(execution, proposals::parse(to_bytes(proposal))).has_value();
  }

  void announce(state_writer& state, std::uint64_t time_ms,
                const pb::changes::Change& proposal) const override {
    notify_tenant(state, time_ms, proposal);
  }
};

} // namespace conflux_configs
} // namespace

const changes::config_api& adapter() {
  static const conflux_configs::implementation instance;
  return instance;
}

pb::changes::Target target_of(const cx::Name& name) {
  return conflux_configs::conflux_target(key_of(name));
}

cx::Name name_of_target(const pb::changes::Target& target) {
  cx::Name out;
  out.set_tenant(target.space());
  out.set_app(target.group());
  out.set_env(target.env());
  out.set_name(target.name());
  return out;
}

changes::served_parts served_by(const state_reader& state,
                                const cx::Config& config) {
  changes::served_parts out;
  auto& rules = out["rules"];
  for (const auto& rule : config.rules()) {
    auto version = with_content(state, config.id(), rule.version())
                       .value_or(cx::Version{});
    const auto clients = conflux_configs::clients_of(rule);
    const auto name = "version " + std::to_string(rule.version());
    rules.append(clients).append(": ").append(name);
    rules.append(" (").append(version.format()).append("), priority ");
    rules.append(std::to_string(rule.priority())).append("\n");
    // Of rules with the same labels, none may hide another one's content.
    auto part = "content (" + clients + ')';
    while (out.contains(part))
      part += '+';
    out[part] = version.has_envelope() ? name + " is encrypted\n"
                                       : std::move(*version.mutable_content());
  }
  if (config.promoted_version() != 0)
    rules += "version " + std::to_string(config.promoted_version())
             + " becomes the default after its waiting time\n";
  if (!config.schema().empty())
    out["schema"] = config.schema();
  return out;
}

pb::Command rules_action(const cx::Config& config) {
  cx::Change change;
  auto& act = *change.mutable_act();
  act.set_config(config.id());
  *act.mutable_plan()->mutable_rules()->mutable_rules() = config.rules();
  return changes::packed_action(releases_domain::number, change);
}

std::optional<changes::Overlay> overlay_of(const state_reader& state,
                                           const cx::Config& config) {
  return changes::stored_overlay(state,
                                 conflux_configs::overlay_key(config.name()),
                                 conflux_configs::overlay_base(config));
}

void erase_overlay(state_writer& state, const cx::Name& name) {
  changes::store_overlay(state, conflux_configs::overlay_key(name),
                         std::nullopt, std::nullopt);
}

} // namespace muster::model::releases
