#include "actors/core/model/policy/inspector.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/base/json_text.hpp"
#include "actors/core/config/choose.hpp"
#include "actors/core/model/apollo/tables.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/conflux/tables.hpp"

namespace muster::model::policies {

namespace {
namespace served_rows {

namespace ap = pb::apollo;
namespace cx = pb::conflux;

/// The home datacenter's policy decides on such configs.
bool is_from_other_datacenter(const state_reader& state, std::string_view key) {
  return namespace_owner_of(state, key).kind == owner_kind::datacenter;
}

/// `record` is a formal or a gray version.
template <class Record>
served_config nacos_version(const state_reader& state, const config_key& name,
                            Record record) {
  served_config out{.path = name.group + '/' + name.data_id,
                    .content = std::move(*record.mutable_content()),
                    .type = record.type()};
  if (const auto* manager = manager_of(state, model::key_of(name)))
    out.source = manager->mark;
  // SDKs ignore the key of any other config, and take its content as it is.
  out.is_encrypted = name.data_id.starts_with("cipher-")
                     && !record.encrypted_data_key().empty();
  return out;
}

/// Returns the public namespace whose values the row overrides, if any.
std::optional<ap::Definition> inherited_by(const state_reader& state,
                                           const ap::Place& place) {
  if (state.get(apollo::definitions::id,
                apollo::definition_key(place.app(), place.name())))
    return std::nullopt;
  return apollo::public_definition(state, place.name());
}

std::optional<ap::Release> inherited_release(const state_reader& state,
                                             const ap::Place& place) {
  const auto definition = inherited_by(state, place);
  if (!definition)
    return std::nullopt;
  for (const auto& cluster :
       {place.cluster(), std::string(apollo::default_cluster)}) {
    const auto row = apollo::namespaces::get(
        state, apollo::key_of(apollo::place_of(place.env(), definition->app(),
                                               cluster, place.name())));
    if (row && row->release() != 0)
      return apollo::current_release(state, *row);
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
       {inherited_release(state, place), apollo::current_release(state, row)})
    if (release)
      for (const auto& one : release->values())
        values[one.key()] = one.value();

  served_config out{.path = place.cluster() + '/' + place.name(),
                    .variant = is_branch ? " (its gray release)" : "",
                    .content = {},
                    .type = std::string(apollo::format_of(place.name())),
                    .source = row.has_link() ? "nacos" : ""};
  out.is_key_values = out.type == "properties";
  if (!out.is_key_values) {
    out.content = std::move(values[apollo::content_key]);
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

std::set<std::string> schemas_of(const wire::Policy& policy,
                                 const served_config& config) {
  std::set<std::string> out;
  if (const auto document = judge_config(policy, config))
    for (const auto& rule : document->schemas())
      out.insert(rule.schema());
  return out;
}

bool have_same_rules(const ap::Namespace& one, const ap::Namespace& other) {
  return std::ranges::equal(one.rules(), other.rules(), {}, &to_bytes,
                            &to_bytes);
}

served_config conflux_version_of(const cx::Config& config,
                                 cx::Version version) {
  const auto& name = config.name();
  return {.path = name.app() + '/' + name.env() + '/' + name.name(),
          .content = std::move(*version.mutable_content()),
          .type = version.format(),
          .is_encrypted = version.has_envelope()};
}

} // namespace served_rows
} // namespace

inspector::inspector(const state_reader& before, const state_reader& after,
                     policy_lookup find_policy, receiver receive)
    : before_(before), after_(after), find_policy_(std::move(find_policy)),
      receive_(std::move(receive)) {}

std::vector<inspector::row_range>
inspector::ranges_of(const wire::Scope& scope) {
  if (scope.api() == wire::Scope::APOLLO)
    return {{apollo::namespaces::id,
             apollo::key_of(apollo::place_of(scope.env(), scope.name()))}};
  const auto prefix = key_codec::encode(scope.name());
  if (scope.api() == wire::Scope::CONFLUX)
    return {{releases::configs::id, prefix}};
  return {{config_table::id, prefix}, {gray_table::id, prefix}};
}

void inspector::inspect(table_id table, std::string_view key) {
  if (table == config_table::id)
    nacos_config(key);
  else if (table == gray_table::id)
    nacos_gray(key);
  else if (table == overlay_table::id)
    nacos_overlay(key);
  else if (table == apollo::namespaces::id)
    apollo_namespace(key);
  else if (table == releases::configs::id)
    conflux_rules(key);
  else if (table == releases::content_table)
    conflux_version(key);
}

std::string inspector::gap_in(table_id table, std::string_view key) const {
  if (table == config_table::id
      && served_rows::is_from_other_datacenter(after_, key))
    return "the namespace has its home in another datacenter, so this policy "
           "applies only once the home is here";
  if (table == config_table::id && namespace_owner_of(after_, key))
    if (const auto* own =
            find_policy_(nacos_scope(parse_config_key(key).space));
        own != nullptr && own->has_approval())
      return "a bridge writes this namespace, and needs no approval; approvals "
             "apply after the cutover";
  const auto row = table == apollo::namespaces::id
                       ? apollo::namespaces::get(after_, key)
                       : std::nullopt;
  const auto owner =
      row ? served_rows::inherited_by(after_, row->place()) : std::nullopt;
  if (!owner)
    return {};
  const auto& place = row->place();
  const auto scope = apollo_scope(place.env(), owner->app());
  const auto inherited = "the public namespace " + owner->name()
                         + " is inherited from " + scope_in_words(scope);
  const auto theirs = policy_table::get(after_, scope_key(scope));
  if (!theirs)
    return inherited + ", which has no policy";
  const auto* own = find_policy_(apollo_scope(place.env(), place.app()));
  if (own != nullptr && own->has_approval() && !theirs->has_approval())
    return inherited + ", whose policy requires no approval";
  const auto served = served_rows::apollo_version(after_, *row);
  if (own != nullptr
      && !std::ranges::includes(served_rows::schemas_of(*theirs, served),
                                served_rows::schemas_of(*own, served)))
    return inherited + ", whose policy does not have the same schemas for it";
  return {};
}

void inspector::nacos_config(std::string_view key) {
  const auto name = parse_config_key(key);
  const auto* policy = find_policy_(nacos_scope(name.space));
  if (policy == nullptr || served_rows::is_from_other_datacenter(after_, key))
    return;
  auto record = config_table::get(after_, key);
  if (!record)
    return;
  const auto was = config_table::get(before_, key);
  const bool is_unchanged = was && was->content() == record->content()
                            && was->encrypted_data_key().empty()
                                   == record->encrypted_data_key().empty();
  auto served = served_rows::nacos_version(after_, name, std::move(*record));
  served.is_unchanged = is_unchanged;
  served.stored_type = was ? was->type() : "";
  receive_(*policy, std::move(served));
}

void inspector::nacos_gray(std::string_view row) {
  auto rest = row;
  const auto name = take_config_key(rest);
  const auto key = model::key_of(name);
  const auto* policy = find_policy_(nacos_scope(name.space));
  if (policy == nullptr || served_rows::is_from_other_datacenter(after_, key))
    return;
  auto record = gray_table::get(after_, row);
  // Such a rule has no content, because its clients get none.
  if (!record || record->rule_type() == config::withheld_rule)
    return;
  const auto was = gray_table::get(before_, row);
  // A wider rule gives the same content to more clients.
  if (was && same_delivery(*was, *record) && was->type() == record->type()
      && was->encrypted_data_key() == record->encrypted_data_key())
    return;
  std::string gray_name;
  if (!key_codec::decode(rest, gray_name))
    corrupt("gray key does not parse");
  auto served = served_rows::nacos_version(after_, name, std::move(*record));
  served.variant = " (gray version " + gray_name + ')';
  const auto formal = config_table::get(after_, key);
  served.sets_type = !formal;
  if (formal)
    served.stored_type = formal->type();
  else if (was)
    served.stored_type = was->type();
  receive_(*policy, std::move(served));
}

void inspector::nacos_overlay(std::string_view key) {
  const auto name = parse_config_key(key);
  const auto* policy = find_policy_(nacos_scope(name.space));
  const auto overlay = overlay_table::get(after_, key);
  auto record = config_table::get(after_, key);
  if (policy == nullptr || !overlay || !record)
    return;
  if (const auto was = overlay_table::get(before_, key);
      was && was->candidate() == overlay->candidate())
    return;
  const auto stored_type = record->type();
  record->set_content(overlay->candidate());
  record->set_type(overlay->type());
  record->set_encrypted_data_key(overlay->encrypted_data_key());
  auto served = served_rows::nacos_version(after_, name, std::move(*record));
  served.stored_type = stored_type;
  receive_(*policy, std::move(served));
}

void inspector::apollo_namespace(std::string_view key) {
  const auto row = apollo::namespaces::get(after_, key);
  if (!row || row->release() == 0)
    return;
  if (const auto was = apollo::namespaces::get(before_, key);
      was && was->release() == row->release()
      && served_rows::have_same_rules(*was, *row))
    return;
  const auto& place = row->place();
  if (const auto* policy = find_policy_(apollo_scope(place.env(), place.app())))
    receive_(*policy, served_rows::apollo_version(after_, *row));
}

void inspector::conflux_rules(std::string_view key) {
  const auto config = releases::configs::get(after_, key);
  const auto* policy =
      config ? find_policy_(conflux_scope(config->name().tenant())) : nullptr;
  if (policy == nullptr)
    return;
  std::set<std::string> known;
  if (const auto was = releases::configs::get(before_, key))
    for (const auto& rule : was->rules())
      known.insert(to_bytes(rule));
  std::set<std::uint64_t> released;
  for (const auto& rule : config->rules())
    if (!known.contains(to_bytes(rule)))
      released.insert(rule.version());
  for (const auto id : released)
    if (auto version = releases::with_content(after_, config->id(), id)) {
      auto served =
          served_rows::conflux_version_of(*config, std::move(*version));
      if (config->versions() > 1)
        served.variant = " (version " + std::to_string(id) + ')';
      // The version may be older than the config's format.
      served.stored_type = config->format();
      served.sets_type = false;
      receive_(*policy, std::move(served));
    }
}

/// A version is checked when it is stored, so that its author gets the error
/// and not whoever approves or releases it.
void inspector::conflux_version(std::string_view key) {
  std::uint64_t config_id = 0;
  std::uint64_t inverted = 0;
  if (!key_codec::decode(key, config_id, inverted))
    corrupt("the key of a version does not parse");
  const auto config = releases::config_with(after_, config_id);
  const auto* policy =
      config ? find_policy_(conflux_scope(config->name().tenant())) : nullptr;
  auto version = policy != nullptr
                     ? releases::with_content(after_, config_id, ~inverted)
                     : std::nullopt;
  if (!version)
    return;
  auto served = served_rows::conflux_version_of(*config, std::move(*version));
  if (const auto was = releases::config_with(before_, config_id))
    served.stored_type = was->format();
  receive_(*policy, std::move(served));
}

} // namespace muster::model::policies
