#include "actors/core/model/bridge/entries.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/late_change.hpp"

namespace muster::model::bridged {

namespace {

namespace wire = pb::bridge;

/// The time of each namespace's last `Protection`.
constexpr table_id protection_time_table{226};
constexpr int page_rows_max = 2'000;
constexpr std::size_t page_bytes_max = 2U << 20U;

using row_digest =
    std::function<void(std::string_view, std::string_view, wire::Digest&)>;

void read_digests(const state_reader& state, table_id table,
                  const std::string& prefix, const std::string& from,
                  wire::Found& output, const row_digest& describe) {
  std::size_t bytes = 0;
  state.scan(table, std::max(from, prefix),
             [&](std::string_view key, std::string_view value) {
               if (!key.starts_with(prefix))
                 return false;
               if (output.digests_size() == page_rows_max
                   || bytes > page_bytes_max) {
                 output.set_next(std::string(key));
                 return false;
               }
               bytes += value.size();
               describe(key, value, *output.add_digests());
               return true;
             });
}

void describe_config(const state_reader& state, std::string_view key,
                     std::string_view value, wire::Digest& out) {
  const auto name = parse_config_key(key);
  out.set_key(name.group + '/' + name.data_id);
  if (manager_of(state, key) == nullptr)
    out.set_digest(config_table::parse(value).md5());
}

void describe_key(std::string_view key, std::string_view value,
                  wire::Digest& out) {
  const auto record = catalog::kv_table::parse(value);
  out.set_key(std::string(key));
  if (record.session().empty())
    out.set_digest(digest_of_key(record.value(), record.flags()));
}

void describe_gray(std::string_view key, std::string_view value,
                   wire::Digest& out) {
  const auto name = take_config_key(key);
  out.set_key(name.group + '/' + name.data_id);
  // Nacos' API lists no other gray versions to compare with.
  if (key == key_codec::encode(std::string_view("beta")))
    out.set_digest(gray_table::parse(value).md5());
}

applied publish_or_remove(const apply_step& step, const pb::ConfigKey& key,
                          const std::string& user,
                          const wire::Change::Write& change) {
  if (!change.has_value()) {
    pb::ConfigRemove removal;
    *removal.mutable_key() = key;
    removal.set_user(user);
    return config_domain::apply(step, removal, owner_kind::bridge);
  }
  const auto& value = change.value();
  pb::ConfigPublish publish;
  *publish.mutable_key() = key;
  publish.set_content(value.content());
  publish.set_md5(value.digest());
  publish.set_type(value.type().empty() ? "text" : value.type());
  for (const auto& field : config_fields)
    field.edit(publish) = field_of(value, field);
  publish.set_user(user);
  return config_domain::apply(step, publish, owner_kind::bridge);
}

bool is_unprotected(const state_reader& state, std::string_view key,
                    std::string_view /*time*/) {
  std::string space;
  return key_codec::decode(key, space)
         && owner_of_space(state, space).kind != owner_kind::bridge;
}

} // namespace

constinit const orphan_kind lifted_protections{
    .table = protection_time_table, .test_in = each_row<is_unprotected>};

std::string digest_of_key(std::string_view value, std::uint64_t flags) {
  return plain_md5_hex(value) + '-' + std::to_string(flags);
}

const std::string& field_of(const wire::Value& value,
                            const config_field& field) {
  // Released versions know only these three.
  const auto name = field.about.name;
  if (name == "description")
    return value.description();
  if (name == "app_name")
    return value.app();
  if (name == "tags")
    return value.tags();
  const auto found =
      std::ranges::find(value.fields(), name, &wire::Value::Field::name);
  return found == value.fields().end()
             ? wire::Value::Field::default_instance().value()
             : found->value();
}

void set_field(wire::Value& value, const config_field& field,
               std::string text) {
  const auto name = field.about.name;
  if (name == "description") {
    value.set_description(std::move(text));
  } else if (name == "app_name") {
    value.set_app(std::move(text));
  } else if (name == "tags") {
    value.set_tags(std::move(text));
  } else if (!text.empty()) {
    auto& added = *value.add_fields();
    added.set_name(std::string(name));
    added.set_value(std::move(text));
  }
}

applied protect(const apply_step& step,
                const wire::Change::Protection& change) {
  const auto key = key_codec::encode(change.space());
  const auto noted = step.state.get(protection_time_table, key);
  if (noted && is_late_change(step.time_ms, parse_count(*noted)))
    return step.refuse(errc::aborted, "the namespace has a newer change");
  step.state.put(protection_time_table, key, key_codec::encode(step.time_ms));
  const auto& space = change.space();
  if (owner_of_space(step.state, space).kind == owner_kind::datacenter)
    return step.done(0, false);
  config_owner owner;
  std::vector<std::string> shared;
  if (change.is_read_only()) {
    owner = {.kind = owner_kind::bridge, .name = change.name(), .space = space};
    shared.assign(change.shared_groups().begin(), change.shared_groups().end());
  }
  set_owner_of_space(step.state, space, owner);
  set_shared_groups(step.state, space, shared);
  return step.done(0, true);
}

applied write_config(const apply_step& step, const std::string& bridge_id,
                     const wire::Change::Write& change) {
  pb::ConfigKey key;
  key.set_namespace_id(change.space());
  key.set_group(change.group());
  key.set_data_id(change.name());
  const auto stored = config_table::get(step.state, key_of(key));
  if ((stored ? stored->md5() : std::string()) != change.expected())
    return step.refuse(errc::aborted, "the config has changed meanwhile");
  return publish_or_remove(step, key, "bridge " + bridge_id, change);
}

applied write_key(const apply_step& step, const wire::Change::Write& change) {
  const auto stored = catalog::kv_table::get(step.state, change.name());
  const auto digest =
      stored ? digest_of_key(stored->value(), stored->flags()) : std::string();
  if (digest != change.expected() || (stored && !stored->session().empty()))
    return step.refuse(errc::aborted, "the key has changed meanwhile");
  pb::KvOp operation;
  operation.set_verb(change.has_value() ? pb::KvOp::SET : pb::KvOp::DELETE);
  operation.set_key(change.name());
  operation.set_value(change.value().content());
  operation.set_flags(change.value().flags());
  if (!change.has_value())
    catalog::forget_old_keys(step);
  pb::TxnResult ignored;
  if (auto failure = catalog::apply_kv(step, operation, ignored))
    return step.refuse(errc::invalid_argument, std::move(failure->why));
  return step.done(0, stored.has_value());
}

void read_entries(const state_reader& state, const wire::Read& request,
                  wire::Found& output) {
  if (request.kind() == wire::Read::KEYS) {
    read_digests(state, catalog::kv_table::id, request.scope(), request.from(),
                 output, describe_key);
  } else if (request.kind() == wire::Read::CONFIGS) {
    const auto space = key_codec::encode(request.scope());
    output.set_refusal(owner_of_space(state, request.scope()).refusal());
    read_digests(state, config_table::id, space, request.from(), output,
                 std::bind_front(describe_config, std::cref(state)));
  } else if (request.kind() == wire::Read::GRAYS) {
    read_digests(state, gray_table::id, key_codec::encode(request.scope()),
                 request.from(), output, describe_gray);
  } else if (request.kind() == wire::Read::KEY) {
    if (const auto record = catalog::kv_table::get(state, request.name())) {
      auto& value = *output.mutable_value();
      value.set_content(record->value());
      value.set_flags(record->flags());
      value.set_digest(digest_of_key(record->value(), record->flags()));
    }
  } else if (const auto record = config_table::get(
                 state, key_codec::encode(request.scope(), request.group(),
                                          request.name()))) {
    auto& value = *output.mutable_value();
    value.set_content(record->content());
    value.set_digest(record->md5());
    value.set_type(record->type());
    for (const auto& field : config_fields)
      set_field(value, field, field.get(*record));
  }
}

} // namespace muster::model::bridged
