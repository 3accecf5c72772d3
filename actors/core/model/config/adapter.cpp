#include "actors/core/model/config/adapter.hpp"

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/base/md5.hpp"
#include "actors/core/config/choose.hpp"
#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/records.hpp"

namespace muster::model {

namespace {
namespace nacos_configs {

using changes::inspection;
using changes::on_one_line;
using changes::Overlay;
using changes::served_parts;
using pb::changes::Target;
using policies::served_config;

std::string key_of_target(const Target& target) {
  return key_of(changes::nacos_key(target));
}

// -- what reviewers see -------------------------------------------------------

/// `record` is a formal or a gray version.
template <class Record>
void add_version(served_parts& to, const std::string& suffix, Record& record) {
  to["content" + suffix] = std::move(*record.mutable_content());
  to["type" + suffix] = record.type() + '\n';
  if (!record.encrypted_data_key().empty())
    to["data key" + suffix] = plain_md5_hex(record.encrypted_data_key()) + '\n';
}

served_parts nacos_parts(const state_reader& state, const std::string& key) {
  served_parts out;
  auto formal = config_table::get(state, key);
  if (formal)
    add_version(out, "", *formal);
  if (formal && formal->gray_count() == 0)
    return out;
  scan_prefix(state, gray_table::id, key,
              [&](std::string_view row, std::string_view raw) {
                std::string name;
                if (!key_codec::decode(row.substr(key.size()), name))
                  corrupt("gray key does not parse");
                auto gray = gray_table::parse(raw);
                const auto suffix = " of the gray version " + name;
                out["rule" + suffix] = gray.rule_type() + ' '
                                       + gray.rule_version() + ", priority "
                                       + std::to_string(gray.priority()) + ": "
                                       + on_one_line(gray.expression()) + '\n';
                add_version(out, suffix, gray);
                return true;
              });
  return out;
}

Target nacos_target(const config_key& name) {
  Target out;
  out.set_api(Target::NACOS);
  out.set_space(name.space);
  out.set_group(name.group);
  out.set_name(name.data_id);
  return out;
}

// -- what is validated --------------------------------------------------------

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

void inspect_nacos_config(const inspection& rows, std::string_view key) {
  const auto name = parse_config_key(key);
  const auto* policy = rows.find_policy(policies::nacos_scope(name.space));
  if (policy == nullptr || is_from_other_datacenter(rows.after, key))
    return;
  auto record = config_table::get(rows.after, key);
  if (!record)
    return;
  const auto was = config_table::get(rows.before, key);
  const bool is_unchanged = was && was->content() == record->content()
                            && was->encrypted_data_key().empty()
                                   == record->encrypted_data_key().empty();
  auto served = nacos_version(rows.after, name, std::move(*record));
  served.is_unchanged = is_unchanged;
  served.stored_type = was ? was->type() : "";
  rows.receive(*policy, std::move(served));
}

void inspect_nacos_gray(const inspection& rows, std::string_view row) {
  auto rest = row;
  const auto name = take_config_key(rest);
  const auto key = model::key_of(name);
  const auto* policy = rows.find_policy(policies::nacos_scope(name.space));
  if (policy == nullptr || is_from_other_datacenter(rows.after, key))
    return;
  auto record = gray_table::get(rows.after, row);
  // Such a rule has no content, because its clients get none.
  if (!record || record->rule_type() == config::withheld_rule)
    return;
  const auto was = gray_table::get(rows.before, row);
  // A wider rule gives the same content to more clients.
  if (was && same_delivery(*was, *record) && was->type() == record->type()
      && was->encrypted_data_key() == record->encrypted_data_key())
    return;
  std::string gray_name;
  if (!key_codec::decode(rest, gray_name))
    corrupt("gray key does not parse");
  auto served = nacos_version(rows.after, name, std::move(*record));
  served.variant = " (gray version " + gray_name + ')';
  const auto formal = config_table::get(rows.after, key);
  served.sets_type = !formal;
  if (formal)
    served.stored_type = formal->type();
  else if (was)
    served.stored_type = was->type();
  rows.receive(*policy, std::move(served));
}

void inspect_nacos_overlay(const inspection& rows, std::string_view key) {
  const auto name = parse_config_key(key);
  const auto* policy = rows.find_policy(policies::nacos_scope(name.space));
  const auto overlay = overlay_table::get(rows.after, key);
  auto record = config_table::get(rows.after, key);
  if (policy == nullptr || !overlay || !record)
    return;
  if (const auto was = overlay_table::get(rows.before, key);
      was && was->candidate() == overlay->candidate())
    return;
  const auto stored_type = record->type();
  record->set_content(overlay->candidate());
  record->set_type(overlay->type());
  record->set_encrypted_data_key(overlay->encrypted_data_key());
  auto served = nacos_version(rows.after, name, std::move(*record));
  served.stored_type = stored_type;
  rows.receive(*policy, std::move(served));
}

// -- rollouts and actions -----------------------------------------------------

/// Caches take only one snapshot for each revision.
void report_config(const apply_step& step, config_key name, applied& out) {
  auto now = load_config(step.state, name);
  for (auto& event : out.events)
    if (auto* earlier = std::get_if<config_changed>(&event.what);
        earlier != nullptr && earlier->key == name) {
      earlier->now = std::move(now);
      earlier->content_changed = true;
      return;
    }
  step.tell(out, config_changed{std::move(now), std::move(name), true});
}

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

class implementation final : public changes::config_api {
public:
  implementation() : config_api(Target::NACOS, pb::policies::Scope::NACOS) {}

  std::optional<Target> target_of(const state_reader& /*before*/,
                                  const state_reader& /*after*/, table_id table,
                                  std::string_view key) const override {
    if (table != config_table::id && table != gray_table::id)
      return std::nullopt;
    return nacos_target(take_config_key(key));
  }

  std::vector<changes::row_range>
  ranges_of(const pb::policies::Scope& scope) const override {
    const auto prefix = key_codec::encode(scope.name());
    return {{config_table::id, prefix}, {gray_table::id, prefix}};
  }

  served_parts served_by(const state_reader& state,
                         const Target& target) const override {
    return nacos_parts(state, key_of_target(target));
  }

  void inspect(const inspection& rows, table_id table,
               std::string_view key) const override {
    if (table == config_table::id)
      inspect_nacos_config(rows, key);
    else if (table == gray_table::id)
      inspect_nacos_gray(rows, key);
    else if (table == overlay_table::id)
      inspect_nacos_overlay(rows, key);
  }

  std::string gap_in(const inspection& rows, table_id table,
                     std::string_view key) const override {
    const auto owner = table == config_table::id
                           ? namespace_owner_of(rows.after, key)
                           : config_owner{};
    if (owner.kind == owner_kind::datacenter)
      return "the namespace has its home in another datacenter, so this policy "
             "applies only once the home is here";
    if (!owner)
      return {};
    const auto* own =
        rows.find_policy(policies::nacos_scope(parse_config_key(key).space));
    return own != nullptr && own->has_approval()
               ? "a bridge writes this namespace, and needs no approval; "
                 "approvals apply after the cutover"
               : "";
  }

  std::vector<pb::policies::Document>
  preview(const state_reader& state,
          const pb::policies::Read::Preview& query) const override {
    const config_key name{query.space(), query.group(), query.data_id()};
    const auto key = model::key_of(name);
    const auto was = config_table::get(state, key);
    pb::ConfigRecord record;
    record.set_content(query.content());
    const bool keeps = was
                       && (query.keeps_type()
                           || policies::keeps_stored_type(
                               state, name, was->type(), query.type()));
    record.set_type(keeps ? was->type() : query.type());
    if (query.has_data_key())
      record.set_encrypted_data_key(was && !was->encrypted_data_key().empty()
                                        ? was->encrypted_data_key()
                                        : "key");
    draft_state draft(state);
    draft.put(config_table::id, key, to_bytes(record));
    return changes::documents_in(state, draft);
  }

  std::optional<Overlay> candidate_in(const state_reader& after,
                                      const Target& target) const override {
    auto record = config_table::get(after, key_of_target(target));
    if (!record)
      return std::nullopt;
    Overlay out;
    out.set_candidate(std::move(*record->mutable_content()));
    out.set_md5(record->md5());
    out.set_type(record->type());
    out.set_encrypted_data_key(record->encrypted_data_key());
    out.set_time_ms(record->modify_time_ms());
    return out;
  }

  std::optional<Overlay> overlay_of(const state_reader& state,
                                    const Target& target) const override {
    const auto name = to_config_key(changes::nacos_key(target));
    const auto served = load_config(state, name);
    if (!served || served->grays.empty()
        || served->grays.back()->rule_type != config::rollout_rule)
      return std::nullopt;
    return overlay_table::get(state, model::key_of(name));
  }

  void serve_overlay(const apply_step& step, const Target& target,
                     std::optional<Overlay> overlay,
                     applied& out) const override {
    auto name = to_config_key(changes::nacos_key(target));
    if (put_overlay(step, name, std::move(overlay)))
      report_config(step, std::move(name), out);
  }

  std::string last_author(const state_reader& state,
                          const Target& target) const override {
    const auto newest =
        history_table::read(state, key_of_target(target), {}, 1);
    return newest.rows.empty() ? "" : newest.rows.front().second.user();
  }

  std::string source_of(const state_reader& state,
                        const Target& target) const override {
    const auto* manager = manager_of(state, key_of_target(target));
    return manager != nullptr ? manager->mark : "";
  }

  bool is_written_elsewhere(const state_reader& state,
                            const Target& target) const override {
    return namespace_owner_of(state, key_of_target(target)).kind
           != owner_kind::none;
  }

  bool can_hold(const pb::Command& action) const override {
    return action.has_config_publish() || action.has_config_remove()
           || !changes::gray_of(action).empty();
  }

  pb::Command frozen(const state_reader& /*state*/, pb::Command action,
                     const std::string& author, const std::string& /*note*/,
                     bool /*is_reviewed*/) const override {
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

  std::optional<pb::Command> undo_of(const state_reader& state,
                                     const Target& target,
                                     const pb::Command& action) const override {
    return nacos_undo(state, changes::nacos_key(target),
                      changes::gray_of(action));
  }

  std::optional<applied> run(const apply_step& step,
                             const pb::Command& action) const override {
    auto command = action;
    // Descriptions and tags need no approval, so they can be newer than the
    // request.
    if (action.has_config_publish())
      if (const auto record = config_table::get(
              step.state, key_of(action.config_publish().key())))
        copy_fields(*record, *command.mutable_config_publish());
    return domain_list<config_domain>::apply(step, command);
  }
};

} // namespace nacos_configs
} // namespace

const changes::config_api& nacos_adapter() {
  static const nacos_configs::implementation instance;
  return instance;
}

} // namespace muster::model
