#include "actors/node/settings/foreign_settings.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/support/settings/values.hpp"

namespace muster::source {
namespace {

using frontend::file_marker;
using frontend::foreign_key;
using frontend::foreign_kind;
using frontend::module_spec;

const foreign_key* find_foreign(std::span<const foreign_key> table,
                                std::string_view name) {
  const auto flat = keys::flatten(name);
  const auto at = std::ranges::find_if(table, [&](const foreign_key& one) {
    return keys::flatten(one.name) == flat;
  });
  return at == table.end() ? nullptr : &*at;
}

/// `muster.server.port` and `nacos.server.port` are the main port in any file.
bool has_product_prefix(const entry& each) {
  const auto name = ascii::lower(each.key);
  return name.starts_with("muster.") || name.starts_with("nacos.")
         || name.starts_with("batata.");
}

const foreign_key* find_key_of(const module_spec& owner, const entry& each) {
  return has_product_prefix(each) ? nullptr
                                  : find_foreign(owner.foreign.keys, each.key);
}

std::string switch_of(const module_spec& owner) {
  return std::string(owner.name) + ".enabled";
}

/// The last value that `all` gives to a Muster setting; empty if there is none.
std::string_view last_value(std::span<const entry> all,
                            std::string_view setting) {
  const auto* row = keys::find(setting);
  std::string_view out;
  for (const auto& each : all)
    if (keys::find(each.key) == row && !ascii::trim_space(each.value).empty())
      out = ascii::trim_space(each.value);
  return out;
}

/// A file that enables the API itself, or sets its port, is a Muster file.
bool is_muster_file(std::span<const entry> file, const module_spec& owner) {
  return !last_value(file, switch_of(owner)).empty()
         || !last_value(file, "shared.http-port").empty();
}

/// Recognizes a file by its name and its keys.
bool is_file_of(const module_spec& owner, const std::string& path,
                std::span<const entry> file) {
  const auto stem = ascii::lower(std::filesystem::path(path).stem().string());
  if (file.empty() || stem == "application" || owner.foreign.keys.empty()
      || !owner.foreign.spring_applications.empty()
      || is_muster_file(file, owner))
    return false;
  const auto needed =
      stem == owner.name ? file_marker::with_file_name : file_marker::always;
  const auto is_marker = [&](const entry& each) {
    const auto* key = find_key_of(owner, each);
    return key != nullptr && key->marks >= needed;
  };
  return std::ranges::any_of(file, is_marker)
         || (stem == owner.name
             && std::ranges::all_of(file, [&](const entry& each) {
                  return find_key_of(owner, each) != nullptr;
                }));
}

struct spring_file {
  const module_spec* owner;
  std::string_view port_setting;
};

/// Recognizes the file of a Spring application that a module replaces.
std::optional<spring_file> as_spring_file(std::span<const entry> file) {
  const auto name = std::ranges::find(
      file, std::string_view("spring.application.name"), &entry::key);
  if (name == file.end())
    return std::nullopt;
  const auto process = ascii::lower(ascii::trim_space(name->value));
  for (const auto* spec : module_specs())
    for (const auto& application : spec->foreign.spring_applications)
      if (application.name == process && !is_muster_file(file, *spec))
        return spring_file{spec, application.port_setting};
  return std::nullopt;
}

bool holds_node_data(const std::filesystem::path& directory) {
  std::error_code failed;
  return std::filesystem::exists(directory / "IDENTITY", failed);
}

/// Collects translated entries, warnings and errors.
class foreign_translator {
public:
  /// `overrides` are the entries of variables and flags.
  foreign_translator(std::span<const entry> overrides, loaded_settings& out)
      : overrides_(overrides), loaded_(out) {}

  entries translated, unused;
  std::string errors;

  void take_file(const module_spec& owner, std::span<const entry> file) {
    translated.push_back({switch_of(owner), "true", loaded_.file});
    entries own;
    for (const auto& each : file)
      if (find_key_of(owner, each) == nullptr && !take_unlisted(owner, each))
        own.push_back(each);
    if (const auto port = last_value(own, "server.main.port"); !port.empty())
      main_port_ = port;
    for (const auto& each : file)
      if (const auto* key = find_key_of(owner, each))
        take(owner, each, *key);
    // Last, so that Muster's names win over the foreign ones.
    std::ranges::move(own, std::back_inserter(translated));
  }

  void take_variables(const module_spec& owner,
                      const process_environment& variables) {
    const auto prefix = owner.foreign.variable_prefix;
    if (prefix.empty())
      return;
    auto enabled = last_value(overrides_, switch_of(owner));
    if (enabled.empty())
      enabled = last_value(translated, switch_of(owner));
    const bool is_enabled = values::flag(enabled).value_or(false);
    for (const auto& [name, value] : variables) {
      if (!name.starts_with(prefix) || value.empty()
          || keys::find(name) != nullptr)
        continue;
      const entry each{name.substr(prefix.size()), value,
                       "environment " + name};
      const auto* key = find_key_of(owner, each);
      if (key == nullptr && is_enabled)
        take_unlisted(owner, each);
      else if (key != nullptr && is_enabled)
        take(owner, each, *key);
      else if (key != nullptr)
        warn(each,
             "ignored, because " + switch_of(owner) + " is not set to true");
    }
  }

  void take_spring_file(std::span<const entry> file, const spring_file& kind) {
    const auto& owner = *kind.owner;
    translated.push_back({switch_of(owner), "true", loaded_.file});
    for (const auto& each : file)
      if (each.key == "server.port")
        add(each, kind.port_setting, each.value);
      else if (const auto* key = find_foreign(owner.foreign.keys, each.key))
        take(owner, each, *key);
      else
        translated.push_back(each);
  }

private:
  void take(const module_spec& owner, const entry& each,
            const foreign_key& key) {
    const std::string value(ascii::trim_space(each.value));
    if (value.empty() && each.problem.empty())
      return;
    switch (key.kind) {
    case foreign_kind::alias:
      return add(each, key.text, value);
    case foreign_kind::unused:
      unused.push_back(each);
      return warn(each, "has no effect: " + std::string(key.text));
    case foreign_kind::data_dir:
      return take_data_dir(each, value);
    case foreign_kind::peers:
      return take_peers(each);
    case foreign_kind::api_address:
      return take_api_address(each, value);
    case foreign_kind::jwt_secret:
      warn(each, "enables authentication, but Muster signs tokens with its own "
                 "key; clients must log in again");
      return add({each.key, {}, each.place}, key.text, "true");
    case foreign_kind::jwt_hours:
      if (const auto hours = parse_number<std::uint64_t>(value);
          hours && *hours <= 87'600)
        return add(each, key.text, std::to_string(*hours * 3'600));
      return reject(each, "'" + value
                              + "' is invalid: expected a number of hours from "
                                "1 to 87600");
    case foreign_kind::tls:
      if (values::flag(value) != false)
        reject(each,
               "Muster does not read " + std::string(owner.title)
                   + "'s TLS settings; replace "
                     "them with tls.* for clients and cluster.tls.* for nodes");
    }
  }

  /// Handles other keys in the foreign sections that Muster does not know.
  bool take_unlisted(const module_spec& owner, const entry& each) {
    if (keys::find(each.key) != nullptr
        || ascii::trim_space(each.value).empty())
      return false;
    const auto flat = keys::flatten(each.key);
    if (flat.starts_with("security")) {
      reject(each, "unknown security setting (ignoring it could leave the node "
                   "unprotected: correct or remove it)");
      return true;
    }
    for (const auto& prefix : owner.foreign.unused_prefixes)
      if (flat.starts_with(prefix.name)) {
        take(owner, each, prefix);
        return true;
      }
    return false;
  }

  /// Earlier versions ignored this key and wrote to another directory. Such a
  /// node must not start empty after an upgrade.
  void take_data_dir(const entry& each, const std::string& directory) {
    std::string former(last_value(translated, "data.dir"));
    if (former.empty())
      former = settings{}.storage.data_dir;
    if (last_value(overrides_, "data.dir").empty() && holds_node_data(former)
        && !holds_node_data(directory))
      warn(each, "ignored, because " + former
                     + " already contains a node's data; stop the node and "
                       "move that directory to "
                     + directory);
    else
      add(each, "data.dir", directory);
  }

  /// The file has Raft ports, but Muster lists its members by main port.
  void take_peers(const entry& each) {
    if (!each.problem.empty())
      return reject(each, each.problem);
    if (!last_value(overrides_, "member.list").empty())
      return;
    auto port = last_value(overrides_, "server.main.port");
    if (port.empty())
      port = main_port_;
    std::set<std::string> hosts;
    std::string list;
    for (const auto written : split(each.value, ',')) {
      const auto peer = parse_host_port(ascii::trim_space(written), 1);
      if (!peer)
        return reject(each, "'" + std::string(written)
                                + "' is not host or host:port");
      if (!hosts.insert(peer->host).second)
        return reject(each, "host " + peer->host
                                + " is listed twice; give each node its own "
                                  "--port and list them with --members");
      list += list.empty() ? "" : ",";
      list += peer->host.contains(':') ? "[" + peer->host + "]" : peer->host;
      list.append(":").append(port);
    }
    add(each, "member.list", list);
    warn(each, "the ports are not used; the members are " + list
                   + ", and they communicate on that port plus 1001");
  }

  void take_api_address(const entry& each, const std::string& value) {
    const auto address = parse_host_port(value);
    if (!address)
      return reject(each, "'" + value + "' is invalid: expected host:port");
    add(each, "server.address", address->host);
    add(each, "shared.http-port", std::to_string(address->port));
  }

  static std::string origin_of(const entry& each) {
    return each.place.starts_with("environment") ? each.place
                                                 : each.place + ": " + each.key;
  }

  /// Messages about the new entry also name the key as it was written.
  void add(const entry& each, std::string_view setting, std::string value) {
    translated.push_back({std::string(setting), std::move(value),
                          origin_of(each), each.problem});
  }

  void warn(const entry& each, const std::string& text) {
    loaded_.warnings.push_back(to_utf8(origin_of(each) + ": " + text));
  }

  void reject(const entry& each, const std::string& text) {
    errors += errors.empty() ? "" : "\n";
    errors += to_utf8(origin_of(each) + ": " + text);
  }

  std::span<const entry> overrides_;
  loaded_settings& loaded_;
  std::string main_port_ = std::to_string(settings{}.server.port);
};

/// These cannot be names of a row, which also match without the prefix:
/// `server.addr` is more likely a mistake for `server.address`.
void rename_nacos_aliases(entries& all) {
  for (auto& each : all) {
    if (!ascii::lower(each.key).starts_with("nacos"))
      continue;
    for (const auto* spec : module_specs())
      if (const auto* key = find_foreign(spec->foreign.keys, each.key);
          key != nullptr && key->kind == foreign_kind::alias
          && key->name.starts_with("nacos."))
        each.key = key->text;
  }
}

/// Other programs read this variable too, so it only replaces the default, and
/// it cannot turn the log off.
void add_rust_log(entries& all, const process_environment& variables) {
  for (const auto& [name, value] : variables) {
    if (name != "RUST_LOG" || !last_value(all, "log.level").empty())
      continue;
    const auto level = ascii::lower(value.substr(0, value.find(',')));
    for (const auto* known : {"trace", "debug", "info", "warn", "error"})
      if (level == known)
        all.push_back({"log.level", level, "environment RUST_LOG"});
  }
}

} // namespace

result<entries> translate_foreign(entries& all, std::size_t& file_entries,
                                  const process_environment& variables,
                                  loaded_settings& out) {
  const auto file = std::span(all).first(file_entries);
  const auto overrides = std::span(all).subspan(file_entries);
  foreign_translator to(overrides, out);
  const auto specs = module_specs();
  const auto owner = std::ranges::find_if(specs, [&](const module_spec* each) {
    return is_file_of(*each, out.file, file);
  });
  if (const auto spring = as_spring_file(file)) {
    to.take_spring_file(file, *spring);
    for (auto& each : overrides)
      if (each.key == "SERVER_PORT")
        each.key = spring->port_setting;
  } else if (owner != specs.end()) {
    to.take_file(**owner, file);
  } else {
    to.translated.assign(file.begin(), file.end());
  }
  file_entries = to.translated.size();

  for (const auto* each : specs)
    to.take_variables(*each, variables);
  if (!to.errors.empty())
    return fail(errc::invalid_argument, to.errors);

  std::ranges::move(overrides, std::back_inserter(to.translated));
  all = std::move(to.translated);
  rename_nacos_aliases(all);
  add_rust_log(all, variables);
  return std::move(to.unused);
}

} // namespace muster::source
