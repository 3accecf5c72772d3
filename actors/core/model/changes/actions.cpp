#include "actors/core/model/changes/actions.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/releasing/ledger.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/tables.hpp"

namespace muster::model::changes {

namespace {
namespace acting {

namespace cx = pb::conflux;
namespace rp = pb::apollo::releasing;
using action_domains =
    domain_list<config_domain, releases_domain, apollo_releases_domain,
                apollo_structure_domain>;

template <class Body>
pb::Command packed(std::uint32_t domain, const Body& body) {
  pb::Command out;
  pack(domain, body, out);
  return out;
}

std::optional<cx::Change> conflux_body(const pb::Command& action) {
  return unpack<cx::Change>(releases_domain::number, action);
}
std::optional<rp::Change> release_body(const pb::Command& action) {
  return unpack<rp::Change>(apollo_releases_domain::number, action);
}
std::optional<apollo_structure_domain::change>
structure_body(const pb::Command& action) {
  return unpack<apollo_structure_domain::change>(
      apollo_structure_domain::number, action);
}

// -- Nacos --------------------------------------------------------------------

/// `publish` is of a formal or a gray version, like `record`.
template <class Publish, class Record>
void restore(Publish& publish, const Record& record, const pb::ConfigKey& key) {
  *publish.mutable_key() = key;
  publish.set_content(record.content());
  publish.set_md5(record.md5());
  publish.set_type(record.type());
  publish.set_app_name(record.app_name());
  publish.set_encrypted_data_key(record.encrypted_data_key());
}

pb::Command nacos_undo(const state_reader& state, const pb::ConfigKey& key,
                       const std::string& gray) {
  pb::Command out;
  const auto config = model::key_of(key);
  if (gray.empty()) {
    if (const auto record = config_table::get(state, config)) {
      restore(*out.mutable_config_publish(), *record, key);
      copy_fields(*record, *out.mutable_config_publish());
    } else {
      *out.mutable_config_remove()->mutable_key() = key;
    }
  } else if (const auto record =
                 gray_table::get(state, gray_key(config, gray))) {
    auto& publish = *out.mutable_gray_publish();
    restore(publish, *record, key);
    publish.set_name(gray);
    publish.set_rule_type(record->rule_type());
    publish.set_rule_version(record->rule_version());
    publish.set_expression(record->expression());
    publish.set_priority(record->priority());
  } else {
    *out.mutable_gray_remove()->mutable_key() = key;
    out.mutable_gray_remove()->set_name(gray);
  }
  return out;
}

// -- Apollo -------------------------------------------------------------------

/// The namespace or its branch, whichever the change is about.
std::optional<pb::apollo::Namespace> subject_of(const state_reader& state,
                                                const rp::Change& change) {
  auto row = apollo::namespaces::get(state, apollo::key_of(change.place()));
  return row && !change.branch().empty()
             ? apollo::releasing::branch_of(state, *row)
             : row;
}

pb::Command frozen_release(const state_reader& state, rp::Change change,
                           const std::string& author, bool is_reviewed) {
  change.mutable_by()->set_user(author.empty() ? change.by().user() : author);
  auto& requested = *change.mutable_requested();
  requested.set_is_reviewed(is_reviewed);
  if (change.has_publish() && !requested.has_values())
    if (const auto row = subject_of(state, change))
      *requested.mutable_values()->mutable_all() =
          apollo::releasing::values_to_release(state, *row);
  return packed(apollo_releases_domain::number, change);
}

/// The released values of the keys that differ now; nullopt for a new key.
using edited_keys = std::map<std::string, std::optional<std::string>>;

/// Follows each key back through the commits, until it has its released value.
/// An item names only its last editor, and a deleted one none.
void add_editors(const state_reader& state, std::uint64_t namespace_id,
                 edited_keys open, std::set<std::string>& to) {
  constexpr std::size_t commits_max = 10'000;
  std::size_t scanned = 0;
  const auto visit = [&](std::string_view /*key*/, std::string_view raw) {
    const auto commit = apollo::commits::parse(raw);
    const auto note = [&](const std::string& key,
                          const std::optional<std::string>& earlier) {
      const auto found = open.find(key);
      if (found == open.end())
        return;
      to.insert(commit.stamps().created_by());
      if (found->second == earlier)
        open.erase(found);
    };
    for (const auto& item : commit.created())
      note(item.key(), std::nullopt);
    for (const auto& update : commit.updated())
      note(update.is().key(), update.was().value());
    for (const auto& item : commit.deleted())
      note(item.key(), item.value());
    return !open.empty() && ++scanned < commits_max;
  };
  scan_prefix(state, apollo::commits::id, key_codec::encode(namespace_id),
              visit);
}

std::optional<pb::Command> apollo_undo(const state_reader& state,
                                       rp::Change change) {
  const auto row = subject_of(state, change);
  const auto release =
      row ? apollo::current_release(state, *row) : std::nullopt;
  if (!row || !release)
    return std::nullopt;
  change.clear_requested();
  if (change.has_set_rules()) {
    *change.mutable_set_rules()->mutable_rules() = row->rules();
  } else if (change.branch().empty()) {
    change.clear_what();
    change.mutable_publish()->mutable_note()->set_title("revert");
    *change.mutable_requested()->mutable_values()->mutable_all() =
        release->values();
  } else {
    return std::nullopt;
  }
  return packed(apollo_releases_domain::number, change);
}

// -- Conflux ------------------------------------------------------------------

std::optional<pb::Command> conflux_undo(const state_reader& state,
                                        const wire::Target& target,
                                        const cx::Change& change) {
  const auto config = conflux_row(state, target);
  if (!config || change.has_remove())
    return std::nullopt;
  if (!change.has_configure())
    return rules_action(*config);
  cx::Change undo;
  undo.mutable_configure()->set_config(config->id());
  undo.mutable_configure()->set_schema(config->schema());
  return packed(releases_domain::number, undo);
}

} // namespace acting
} // namespace

result<void> check_action(const pb::Command& action) {
  using namespace acting;
  const auto of_conflux = conflux_body(action);
  const auto of_structure = structure_body(action);
  if (action.has_config_publish() || action.has_config_remove()
      || !gray_of(action).empty() || release_body(action)
      || (of_structure && of_structure->has_delete_namespace())
      || (of_conflux
          && (of_conflux->has_create() || of_conflux->has_act()
              || of_conflux->has_configure() || of_conflux->has_remove())))
    return check_command(action);
  return fail(errc::invalid_argument,
              "a change request cannot hold this command");
}

std::string gray_of(const pb::Command& action) {
  return action.has_gray_publish() ? action.gray_publish().name()
                                   : action.gray_remove().name();
}

pb::Command frozen(const state_reader& state, pb::Command action,
                   const std::string& author, const std::string& note,
                   bool is_reviewed) {
  using namespace acting;
  if (auto change = release_body(action))
    return frozen_release(state, std::move(*change), author, is_reviewed);
  if (auto change = conflux_body(action)) {
    change->set_actor(author);
    if (change->has_act())
      change->mutable_act()->mutable_plan()->set_comment(note);
    return packed(releases_domain::number, *change);
  }
  if (action.has_config_publish())
    action.mutable_config_publish()->set_user(author);
  else if (action.has_config_remove())
    action.mutable_config_remove()->set_user(author);
  else if (action.has_gray_publish())
    action.mutable_gray_publish()->set_user(author);
  else if (action.has_gray_remove())
    action.mutable_gray_remove()->set_user(author);
  return action;
}

std::set<std::string> editors_of(const state_reader& state,
                                 const pb::Command& action) {
  using namespace acting;
  std::set<std::string> out;
  const auto change = release_body(action);
  const auto row = change && (change->has_publish() || change->has_merge())
                       ? subject_of(state, *change)
                       : std::nullopt;
  if (!row)
    return out;
  edited_keys edited;
  if (const auto release = apollo::current_release(state, *row))
    for (const auto& one : release->values())
      if (row->parent_cluster().empty()
          || std::ranges::count(release->branch_keys(), one.key()) != 0)
        edited[one.key()] = one.value();
  for (const auto& item : apollo::items_of(state, row->id())) {
    if (item.key().empty() || edited[item.key()] == item.value())
      edited.erase(item.key());
    else
      out.insert(item.stamps().modified_by());
  }
  add_editors(state, row->id(), std::move(edited), out);
  return out;
}

std::optional<pb::Command> undo_of(const state_reader& state,
                                   const wire::Target& target,
                                   const pb::Command& action) {
  using namespace acting;
  if (target.api() == wire::Target::NACOS)
    return nacos_undo(state, nacos_key(target), gray_of(action));
  if (auto change = release_body(action))
    return apollo_undo(state, std::move(*change));
  if (const auto change = conflux_body(action))
    return conflux_undo(state, target, *change);
  return std::nullopt;
}

pb::Command rules_action(const pb::conflux::Config& config) {
  pb::conflux::Change change;
  auto& act = *change.mutable_act();
  act.set_config(config.id());
  *act.mutable_plan()->mutable_rules()->mutable_rules() = config.rules();
  return acting::packed(releases_domain::number, change);
}

applied run_action(const apply_step& step, pb::Command action) {
  // Descriptions and tags need no approval, so they can be newer than the
  // request.
  if (action.has_config_publish())
    if (const auto record = config_table::get(
            step.state, model::key_of(action.config_publish().key())))
      copy_fields(*record, *action.mutable_config_publish());
  return acting::action_domains::apply(step, action)
      .value_or(step.refuse(errc::invalid_argument,
                            "the change request holds no command"));
}

bool rehearse_write(const apply_step& step, const wire::Change& row) {
  if (is_proposal(row)) {
    releases::work execution{step.state, step.time_ms, step.index.value,
                             row.author()};
    return releases::execute(execution,
                             releases::proposals::parse(to_bytes(row)))
        .has_value();
  }
  const auto details = details_table::get(step.state, change_key(row.id()));
  pb::Command action;
  return details && action.ParseFromString(details->action())
         && run_action(step, std::move(action)).result.code == errc::ok;
}

std::uint64_t proposal_in(const pb::Command& action, const outcome& done) {
  pb::conflux::Changed changed;
  return acting::conflux_body(action) && changed.ParseFromString(done.data)
             ? changed.proposal().id()
             : 0;
}

pb::Command execution_action(std::uint64_t proposal, const std::string& actor) {
  pb::conflux::Change change;
  change.set_actor(actor);
  change.mutable_decide()->set_proposal(proposal);
  change.mutable_decide()->set_to(pb::conflux::Proposal::EXECUTED);
  return acting::packed(releases_domain::number, change);
}

} // namespace muster::model::changes
