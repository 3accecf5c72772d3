#include "actors/core/model/apollo/adapter.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "actors/core/base/json_text.hpp"
#include "actors/core/model/apollo/nacos/links.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/releasing/ledger.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/overlays.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/row_recorder.hpp"

namespace muster::model::apollo {

namespace {
namespace apollo_configs {

namespace rp = pb::apollo::releasing;
using changes::inspection;
using changes::on_one_line;
using changes::Overlay;
using changes::served_parts;
using pb::changes::Target;
using policies::served_config;

std::optional<ap::Namespace> row_of(const state_reader& state,
                                    const Target& target) {
  return namespaces::get(state, key_of(place_of_target(target)));
}

std::string overlay_key(const ap::Place& place) {
  return key_codec::encode(std::string_view("namespace")) + key_of(place);
}

std::string overlay_base(const ap::Namespace& main) {
  return std::to_string(main.release());
}

// -- what reviewers see -------------------------------------------------------

void add_release(served_parts& to, const std::string& part,
                 const ap::Release& release, std::string_view name) {
  const bool is_file = format_of(name) != "properties";
  to[part];
  for (const auto& item : release.values())
    if (is_file && item.key() == content_key)
      to[part] = item.value();
    else
      to[is_file ? "other items of the " + part : part] +=
          on_one_line(item.key(), "= ") + " = " + on_one_line(item.value())
          + '\n';
}

served_parts apollo_parts(const state_reader& state, const Target& target) {
  served_parts out;
  const auto main = row_of(state, target);
  if (!main)
    return out;
  if (const auto release = current_release(state, *main))
    add_release(out, "release", *release, target.name());
  const auto branch = releasing::branch_of(state, *main);
  const auto gray = branch ? current_release(state, *branch) : std::nullopt;
  if (!branch || !gray)
    return out;
  add_release(out, "gray release", *gray, target.name());
  const auto item = [](const std::string& text) {
    return on_one_line(text, ",;");
  };
  auto& rules = out["gray rules"];
  for (const auto& rule : branch->rules())
    rules += "application " + item(rule.client_app())
             + "; addresses: " + join(rule.ips(), ", ", item)
             + "; labels: " + join(rule.labels(), ", ", item) + '\n';
  return out;
}

/// Edits of items also write the row.
std::optional<Target> apollo_target(std::optional<ap::Namespace> before,
                                    std::optional<ap::Namespace> after) {
  if (before && after) {
    before->set_locked_by(after->locked_by());
    if (to_bytes(*before) == to_bytes(*after))
      return std::nullopt;
  }
  const auto& row = after ? after : before;
  if (!row)
    return std::nullopt;
  const auto place = releasing::main_place(*row);
  Target out;
  out.set_api(Target::APOLLO);
  out.set_space(place.app());
  out.set_env(place.env());
  out.set_group(place.cluster());
  out.set_name(place.name());
  return out;
}

// -- what is validated --------------------------------------------------------

/// Returns the public namespace whose values the row overrides, if any.
std::optional<ap::Definition> inherited_by(const state_reader& state,
                                           const ap::Place& place) {
  if (state.get(definitions::id, definition_key(place.app(), place.name())))
    return std::nullopt;
  return public_definition(state, place.name());
}

std::optional<ap::Release> inherited_release(const state_reader& state,
                                             const ap::Place& place) {
  const auto definition = inherited_by(state, place);
  if (!definition)
    return std::nullopt;
  for (const auto& cluster : {place.cluster(), std::string(default_cluster)}) {
    const auto row =
        namespaces::get(state, key_of(place_of(place.env(), definition->app(),
                                               cluster, place.name())));
    if (row && row->release() != 0)
      return current_release(state, *row);
  }
  return std::nullopt;
}

served_config apollo_version(const state_reader& state,
                             const ap::Namespace& row) {
  auto place = row.place();
  const bool is_branch = !row.parent_cluster().empty();
  if (is_branch)
    place.set_cluster(row.parent_cluster());
  std::map<std::string, std::string> values;
  for (const auto& release :
       {inherited_release(state, place), current_release(state, row)})
    if (release)
      for (const auto& item : release->values())
        values[item.key()] = item.value();

  served_config out{.path = place.cluster() + '/' + place.name(),
                    .variant = is_branch ? " (its gray release)" : "",
                    .content = {},
                    .type = std::string(format_of(place.name())),
                    .source = row.has_link() ? "nacos" : ""};
  out.is_key_values = out.type == "properties";
  if (!out.is_key_values) {
    out.content = std::move(values[content_key]);
    return out;
  }
  out.content = "{";
  for (const auto& [key, value] : values) {
    out.content += out.content.size() > 1 ? "," : "";
    append_json_string(out.content, key);
    out.content += ':';
    append_json_string(out.content, value);
  }
  out.content += '}';
  return out;
}

std::set<std::string> schemas_of(const pb::policies::Policy& policy,
                                 const served_config& config) {
  std::set<std::string> out;
  if (const auto document = policies::judge_config(policy, config))
    for (const auto& rule : document->schemas())
      out.insert(rule.schema());
  return out;
}

bool have_same_rules(const ap::Namespace& left, const ap::Namespace& right) {
  return std::ranges::equal(left.rules(), right.rules(), {}, &to_bytes,
                            &to_bytes);
}

std::string inheritance_gap(const inspection& rows, const ap::Namespace& row) {
  const auto owner = inherited_by(rows.after, row.place());
  if (!owner)
    return {};
  const auto& place = row.place();
  const auto scope = policies::apollo_scope(place.env(), owner->app());
  const auto inherited = "the public namespace " + owner->name()
                         + " is inherited from "
                         + policies::scope_in_words(scope);
  const auto theirs =
      policies::policy_table::get(rows.after, policies::scope_key(scope));
  if (!theirs)
    return inherited + ", which has no policy";
  const auto* own =
      rows.find_policy(policies::apollo_scope(place.env(), place.app()));
  if (own != nullptr && own->has_approval() && !theirs->has_approval())
    return inherited + ", whose policy requires no approval";
  const auto served = apollo_version(rows.after, row);
  if (own != nullptr
      && !std::ranges::includes(schemas_of(*theirs, served),
                                schemas_of(*own, served)))
    return inherited + ", whose policy does not have the same schemas for it";
  return {};
}

void inspect_apollo_namespace(const inspection& rows, std::string_view key) {
  const auto row = namespaces::get(rows.after, key);
  if (!row || row->release() == 0)
    return;
  if (const auto was = namespaces::get(rows.before, key);
      was && was->release() == row->release() && have_same_rules(*was, *row))
    return;
  const auto& place = row->place();
  if (const auto* policy =
          rows.find_policy(policies::apollo_scope(place.env(), place.app())))
    rows.receive(*policy, apollo_version(rows.after, *row));
}

// -- actions ------------------------------------------------------------------

std::optional<rp::Change> release_body(const pb::Command& action) {
  return unpack<rp::Change>(apollo_releases_domain::number, action);
}

/// The namespace or its branch, whichever the change is about.
std::optional<ap::Namespace> subject_of(const state_reader& state,
                                        const rp::Change& change) {
  auto row = namespaces::get(state, key_of(change.place()));
  return row && !change.branch().empty() ? releasing::branch_of(state, *row)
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
          releasing::values_to_release(state, *row);
  return changes::packed_action(apollo_releases_domain::number, change);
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
    const auto commit = commits::parse(raw);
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
  scan_prefix(state, commits::id, key_codec::encode(namespace_id), visit);
}

std::optional<pb::Command> apollo_undo(const state_reader& state,
                                       rp::Change change) {
  const auto row = subject_of(state, change);
  const auto release = row ? current_release(state, *row) : std::nullopt;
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
  return changes::packed_action(apollo_releases_domain::number, change);
}

class implementation final : public changes::config_api {
public:
  implementation() : config_api(Target::APOLLO, pb::policies::Scope::APOLLO) {}

  std::optional<Target> target_of(const state_reader& before,
                                  const state_reader& after, table_id table,
                                  std::string_view key) const override {
    if (table != namespaces::id)
      return std::nullopt;
    return apollo_target(namespaces::get(before, key),
                         namespaces::get(after, key));
  }

  std::vector<changes::row_range>
  ranges_of(const pb::policies::Scope& scope) const override {
    return {{namespaces::id, key_of(place_of(scope.env(), scope.name()))}};
  }

  served_parts served_by(const state_reader& state,
                         const Target& target) const override {
    return apollo_parts(state, target);
  }

  void inspect(const inspection& rows, table_id table,
               std::string_view key) const override {
    if (table == namespaces::id)
      inspect_apollo_namespace(rows, key);
  }

  std::string gap_in(const inspection& rows, table_id table,
                     std::string_view key) const override {
    const auto row = table == namespaces::id ? namespaces::get(rows.after, key)
                                             : std::nullopt;
    return row ? inheritance_gap(rows, *row) : "";
  }

  bool has_key_values(const Target& target) const override {
    return format_of(target.name()) == "properties";
  }

  std::optional<Overlay> candidate_in(const state_reader& after,
                                      const Target& target) const override {
    const auto row = row_of(after, target);
    const auto release = row ? current_release(after, *row) : std::nullopt;
    if (!release)
      return std::nullopt;
    Overlay out;
    out.set_candidate(to_bytes(*release));
    return out;
  }

  std::optional<Overlay> overlay_of(const state_reader& state,
                                    const Target& target) const override {
    const auto row = row_of(state, target);
    return row ? apollo::overlay_of(state, *row) : std::nullopt;
  }

  void serve_overlay(const apply_step& step, const Target& target,
                     std::optional<Overlay> overlay,
                     applied& out) const override {
    static constexpr std::array announced{notice_table};
    row_recorder rows{step.state, announced};
    const auto row = row_of(rows, target);
    const ap::Author nobody;
    work on{rows, step.time_ms, nobody};
    if (changes::store_overlay(rows, overlay_key(place_of_target(target)),
                               row.transform(overlay_base), std::move(overlay))
        && row)
      apollo::announce(on, *row);
    rows.emit_events(step, out);
  }

  std::string last_author(const state_reader& state,
                          const Target& target) const override {
    const auto row = row_of(state, target);
    if (!row)
      return {};
    const auto newest =
        histories::read(state, key_codec::encode(row->id()), {}, 1);
    return newest.rows.empty()
               ? ""
               : newest.rows.front().second.stamps().created_by();
  }

  std::string source_of(const state_reader& state,
                        const Target& target) const override {
    const auto row = row_of(state, target);
    return row && row->has_link() ? "nacos" : "";
  }

  void retry_refused(const apply_step& step,
                     const pb::policies::Scope& scope) const override {
    const ap::Author nobody;
    work on{step.state, step.time_ms, nobody};
    if (scope.api() == pb::policies::Scope::NACOS)
      copy_again(on, scope.name());
    else if (scope.api() == scope_api)
      follow_refused_again(on, place_of(scope.env(), scope.name()));
  }

  std::span<const table_id> job_tables() const override {
    static constexpr std::array tables{apollo_nacos_domain::progress_table,
                                       apollo_nacos_domain::link_events_table};
    return tables;
  }

  bool can_hold(const pb::Command& action) const override {
    const auto structural = unpack<apollo_structure_domain::change>(
        apollo_structure_domain::number, action);
    return release_body(action)
           || (structural && structural->has_delete_namespace());
  }

  pb::Command frozen(const state_reader& state, pb::Command action,
                     const std::string& author, const std::string& /*note*/,
                     bool is_reviewed) const override {
    auto change = release_body(action);
    return change
               ? frozen_release(state, std::move(*change), author, is_reviewed)
               : action;
  }

  std::set<std::string> editors_of(const state_reader& state,
                                   const pb::Command& action) const override {
    std::set<std::string> out;
    const auto change = release_body(action);
    const auto row = change && (change->has_publish() || change->has_merge())
                         ? subject_of(state, *change)
                         : std::nullopt;
    if (!row)
      return out;
    edited_keys edited;
    if (const auto release = current_release(state, *row))
      for (const auto& item : release->values())
        if (row->parent_cluster().empty()
            || std::ranges::count(release->branch_keys(), item.key()) != 0)
          edited[item.key()] = item.value();
    for (const auto& item : items_of(state, row->id())) {
      if (item.key().empty() || edited[item.key()] == item.value())
        edited.erase(item.key());
      else
        out.insert(item.stamps().modified_by());
    }
    add_editors(state, row->id(), std::move(edited), out);
    return out;
  }

  std::optional<pb::Command> undo_of(const state_reader& state,
                                     const Target& /*target*/,
                                     const pb::Command& action) const override {
    auto change = release_body(action);
    return change ? apollo_undo(state, std::move(*change)) : std::nullopt;
  }

  std::optional<applied> run(const apply_step& step,
                             const pb::Command& action) const override {
    return domain_list<apollo_releases_domain, apollo_structure_domain>::apply(
        step, action);
  }
};

} // namespace apollo_configs
} // namespace

const changes::config_api& adapter() {
  static const apollo_configs::implementation instance;
  return instance;
}

ap::Place place_of_target(const pb::changes::Target& target) {
  return place_of(target.env(), target.space(), target.group(), target.name());
}

std::optional<changes::Overlay> overlay_of(const state_reader& state,
                                           const ap::Namespace& main) {
  return changes::stored_overlay(state,
                                 apollo_configs::overlay_key(main.place()),
                                 apollo_configs::overlay_base(main));
}

} // namespace muster::model::apollo
