#include "actors/core/model/changes/served.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/model/apollo/releasing/ledger.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/conflux/changes.hpp"

namespace muster::model::changes {

namespace {
namespace serving {

namespace ap = pb::apollo;
namespace cx = pb::conflux;

/// Keeps a text on its line, so that it cannot pose as another entry.
std::string on_one_line(std::string_view text, std::string_view special = {}) {
  std::string out;
  for (const char c : text) {
    if (c == '\\' || c == '\n' || c == '\r' || special.contains(c))
      out += '\\';
    out += c == '\n' ? 'n' : c;
    if (c == '\r')
      out.back() = 'r';
  }
  return out;
}

// -- Nacos --------------------------------------------------------------------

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

wire::Target nacos_target(const config_key& name) {
  wire::Target out;
  out.set_api(wire::Target::NACOS);
  out.set_space(name.space);
  out.set_group(name.group);
  out.set_name(name.data_id);
  return out;
}

// -- Apollo -------------------------------------------------------------------

void add_release(served_parts& to, const std::string& part,
                 const ap::Release& release, std::string_view name) {
  const bool is_file = apollo::format_of(name) != "properties";
  to[part];
  for (const auto& one : release.values())
    if (is_file && one.key() == apollo::content_key)
      to[part] = one.value();
    else
      to[is_file ? "other items of the " + part : part] +=
          on_one_line(one.key(), "= ") + " = " + on_one_line(one.value())
          + '\n';
}

served_parts apollo_parts(const state_reader& state,
                          const wire::Target& target) {
  served_parts out;
  const auto main = apollo_row(state, target);
  if (!main)
    return out;
  if (const auto release = apollo::current_release(state, *main))
    add_release(out, "release", *release, target.name());
  const auto branch = apollo::releasing::branch_of(state, *main);
  const auto gray =
      branch ? apollo::current_release(state, *branch) : std::nullopt;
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
std::optional<wire::Target> apollo_target(std::optional<ap::Namespace> was,
                                          std::optional<ap::Namespace> is) {
  if (was && is) {
    was->set_locked_by(is->locked_by());
    if (to_bytes(*was) == to_bytes(*is))
      return std::nullopt;
  }
  const auto& row = is ? is : was;
  if (!row)
    return std::nullopt;
  const auto place = apollo::releasing::main_place(*row);
  wire::Target out;
  out.set_api(wire::Target::APOLLO);
  out.set_space(place.app());
  out.set_env(place.env());
  out.set_group(place.cluster());
  out.set_name(place.name());
  return out;
}

// -- Conflux ------------------------------------------------------------------

std::string clients_of(const cx::Rule& rule) {
  if (rule.labels().empty())
    return "default";
  return join(rule.labels(), ", ", [](const cx::Label& label) {
    return on_one_line(label.name(), "=,") + '='
           + on_one_line(label.value(), ",:");
  });
}

wire::Target conflux_target(std::string_view key) {
  wire::Target out;
  if (!key_codec::decode(key, *out.mutable_space(), *out.mutable_group(),
                         *out.mutable_env(), *out.mutable_name()))
    corrupt("a config's key does not parse");
  return out;
}

} // namespace serving
} // namespace

served_parts served_by(const state_reader& state, const wire::Target& target) {
  if (target.api() == wire::Target::NACOS)
    return serving::nacos_parts(state, model::key_of(nacos_key(target)));
  if (target.api() == wire::Target::APOLLO)
    return serving::apollo_parts(state, target);
  const auto config = conflux_row(state, target);
  return config ? served_by(state, *config) : served_parts{};
}

served_parts served_by(const state_reader& state,
                       const pb::conflux::Config& config) {
  served_parts out;
  auto& rules = out["rules"];
  for (const auto& rule : config.rules()) {
    auto version = releases::with_content(state, config.id(), rule.version())
                       .value_or(pb::conflux::Version{});
    const auto clients = serving::clients_of(rule);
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

part_list differences(const served_parts& before, const served_parts& after) {
  std::map<std::string_view, wire::Part> all;
  for (const auto& [name, text] : before)
    if (const auto now = after.find(name);
        now == after.end() || now->second != text)
      all[name].set_before(text);
  for (const auto& [name, text] : after)
    if (all.contains(name) || !before.contains(name))
      all[name].set_after(text);
  part_list out;
  for (auto& [name, part] : all) {
    part.set_name(std::string(name));
    *out.Add() = std::move(part);
  }
  return out;
}

std::map<std::string, wire::Target> touched_by(const state_reader& before,
                                               const draft_state& after) {
  std::map<std::string, wire::Target> out;
  after.visit_changed([&](table_id table, std::string_view key) {
    std::optional<wire::Target> target;
    if (table == config_table::id || table == gray_table::id)
      target = serving::nacos_target(take_config_key(key));
    else if (table == apollo::namespaces::id)
      target = serving::apollo_target(apollo::namespaces::get(before, key),
                                      apollo::namespaces::get(after, key));
    else if (table == releases::configs::id)
      target = serving::conflux_target(key);
    if (target)
      out.try_emplace(target_key(*target), *target);
  });
  return out;
}

std::string source_of(const state_reader& state, const wire::Target& target) {
  if (target.api() == wire::Target::NACOS) {
    const auto* manager = manager_of(state, model::key_of(nacos_key(target)));
    return manager != nullptr ? manager->mark : "";
  }
  const auto row = target.api() == wire::Target::APOLLO
                       ? apollo_row(state, target)
                       : std::nullopt;
  return row && row->has_link() ? "nacos" : "";
}

bool is_written_elsewhere(const state_reader& state,
                          const wire::Target& target) {
  return target.api() == wire::Target::NACOS
         && namespace_owner_of(state, model::key_of(nacos_key(target)));
}

bool is_scheduled(const state_reader& before, const state_reader& after,
                  const wire::Target& target) {
  auto config = target.api() == wire::Target::CONFLUX
                    ? conflux_row(before, target)
                    : std::nullopt;
  if (!config || config->promoted_version() == 0)
    return false;
  releases::make_canary_default(*config);
  return served_by(before, *config) == served_by(after, target);
}

std::string last_author(const state_reader& state, const wire::Target& target) {
  if (target.api() == wire::Target::NACOS) {
    const auto newest =
        history_table::read(state, model::key_of(nacos_key(target)), {}, 1);
    return newest.rows.empty() ? "" : newest.rows.front().second.user();
  }
  if (target.api() == wire::Target::CONFLUX) {
    const auto release = releases::current_releases::get(
        state, releases::key_of(conflux_name(target)));
    return release ? release->actor() : "";
  }
  const auto row = apollo_row(state, target);
  if (!row)
    return {};
  const auto newest =
      apollo::histories::read(state, key_codec::encode(row->id()), {}, 1);
  return newest.rows.empty() ? ""
                             : newest.rows.front().second.stamps().created_by();
}

wire::Target target_of(const pb::conflux::Name& name) {
  return serving::conflux_target(releases::key_of(name));
}

pb::conflux::Name conflux_name(const wire::Target& target) {
  pb::conflux::Name out;
  out.set_tenant(target.space());
  out.set_app(target.group());
  out.set_env(target.env());
  out.set_name(target.name());
  return out;
}

pb::apollo::Place apollo_place(const wire::Target& target) {
  return apollo::place_of(target.env(), target.space(), target.group(),
                          target.name());
}

std::optional<pb::conflux::Config> conflux_row(const state_reader& state,
                                               const wire::Target& target) {
  return releases::configs::get(state, releases::key_of(conflux_name(target)));
}

std::optional<pb::apollo::Namespace> apollo_row(const state_reader& state,
                                                const wire::Target& target) {
  return apollo::namespaces::get(state, apollo::key_of(apollo_place(target)));
}

} // namespace muster::model::changes
