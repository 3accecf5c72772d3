#include "actors/node/settings/foreign_settings.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <iterator>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/settings/values.hpp"

namespace muster::source {
namespace {

enum class foreign_kind : std::uint8_t {
  alias,
  unused,
  data_dir,
  peers,
  api_address,
  jwt_secret,
  jwt_hours,
  tls,
};

struct foreign_key {
  std::string_view name;
  foreign_kind kind;
  /// The Muster setting, or for `unused` the reason.
  std::string_view text{};
};

constexpr std::string_view no_node_ids =
    "Muster identifies a node by its address";
constexpr std::string_view no_metadata_database =
    "Muster stores tenants, users and roles in its data directory, and neither "
    "uses nor imports this database";

/// Names in Conflux's files and, after `CONFLUX_`, in its variables.
constexpr foreign_key conflux_keys[] = {
    // All APIs serve the same data, so the host restricts all of them.
    {"server.host", foreign_kind::alias, "server.address"},
    {"server.port", foreign_kind::alias, "shared.http-port"},
    {"server.max_connections", foreign_kind::alias, "shared.max-connections"},
    {"server.request_timeout_secs", foreign_kind::alias,
     "server.http.client-request-timeout"},
    {"api.address", foreign_kind::api_address},
    {"node_id", foreign_kind::unused, no_node_ids},
    {"cluster.node_id", foreign_kind::unused, no_node_ids},
    {"cluster.peers", foreign_kind::peers, "member.list"},
    {"raft.node_id", foreign_kind::unused, no_node_ids},
    {"raft.address", foreign_kind::unused,
     "nodes communicate on server.main.port plus 1001"},
    {"raft.bootstrap_expect", foreign_kind::unused,
     "use --bootstrap-expect together with --join"},
    {"raft.data_dir", foreign_kind::unused,
     "the Raft log is stored in the data directory"},
    {"raft.snapshot_threshold", foreign_kind::alias, "raft.snapshot-threshold"},
    {"storage.data_dir", foreign_kind::data_dir, "data.dir"},
    {"storage.cache_size_mb", foreign_kind::alias,
     "storage.rocksdb.block-cache-mb"},
    {"storage.write_buffer_size_mb", foreign_kind::alias,
     "storage.rocksdb.write-buffer-mb"},
    // Not db.url, which would write Nacos tables into Conflux's database.
    {"database.url", foreign_kind::unused, no_metadata_database},
    {"security.jwt_secret", foreign_kind::jwt_secret, "core.auth.enabled"},
    {"security.jwt_expiration_hours", foreign_kind::jwt_hours,
     "core.auth.plugin.nacos.token.expire.seconds"},
    {"security.enable_mtls", foreign_kind::tls},
    {"security.cert_file", foreign_kind::tls},
    {"security.key_file", foreign_kind::tls},
    {"security.ca_file", foreign_kind::tls},
    {"observability.log_level", foreign_kind::alias, "log.level"},
    {"observability.metrics_enabled", foreign_kind::unused,
     "metrics are always served; core.auth.metrics.enabled protects them"},
    {"observability.metrics_port", foreign_kind::unused,
     "metrics are served at /metrics on the Conflux HTTP port"},
    {"observability.tracing_enabled", foreign_kind::unused,
     "set otel.exporter.otlp.endpoint to export traces"},
    {"observability.tracing_endpoint", foreign_kind::unused,
     "set otel.exporter.otlp.endpoint to export traces"},
};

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
  const auto name = values::lower(each.key);
  return name.starts_with("muster.") || name.starts_with("nacos.")
         || name.starts_with("batata.");
}

const foreign_key* find_conflux_key(const entry& each) {
  return has_product_prefix(each) ? nullptr
                                  : find_foreign(conflux_keys, each.key);
}

/// The last value that `all` gives to a Muster setting; empty if there is none.
std::string_view last_value(std::span<const entry> all,
                            std::string_view setting) {
  const auto* row = keys::find(setting);
  std::string_view out;
  for (const auto& each : all)
    if (keys::find(each.key) == row && !values::trim(each.value).empty())
      out = values::trim(each.value);
  return out;
}

/// A file that enables the API itself, or sets its port, is a Muster file.
bool is_muster_file(std::span<const entry> file, std::string_view enabled) {
  return !last_value(file, enabled).empty()
         || !last_value(file, "shared.http-port").empty();
}

bool is_conflux_file(const std::string& path, std::span<const entry> file) {
  const auto stem = values::lower(std::filesystem::path(path).stem().string());
  if (file.empty() || stem == "application"
      || is_muster_file(file, "conflux.enabled"))
    return false;
  const auto is_marker = [&](const entry& each) {
    const auto* key = find_conflux_key(each);
    if (key == nullptr || key->name == "server.port"
        || key->name == "raft.snapshot_threshold")
      return false;
    return stem == "conflux" || key->name.ends_with(".node_id")
           || key->kind == foreign_kind::peers;
  };
  return std::ranges::any_of(file, is_marker)
         || (stem == "conflux"
             && std::ranges::all_of(file, [](const entry& each) {
                  return find_conflux_key(each) != nullptr;
                }));
}

struct spring_file {
  const frontend::module_spec* owner;
  std::string_view port_setting;
};

/// Recognizes the file of a Spring application that a module replaces.
std::optional<spring_file> as_spring_file(std::span<const entry> file) {
  const auto name = std::ranges::find(
      file, std::string_view("spring.application.name"), &entry::key);
  if (name == file.end())
    return std::nullopt;
  const auto process = values::lower(values::trim(name->value));
  for (const auto* spec : module_specs())
    for (const auto& application : spec->spring_applications)
      if (application.name == process
          && !is_muster_file(file, std::string(spec->name) + ".enabled"))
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

  entries translated;
  std::string errors;

  void take_conflux_file(std::span<const entry> file) {
    translated.push_back({"conflux.enabled", "true", loaded_.file});
    entries own;
    for (const auto& each : file)
      if (find_conflux_key(each) == nullptr && !take_unlisted(each))
        own.push_back(each);
    if (const auto port = last_value(own, "server.main.port"); !port.empty())
      main_port_ = port;
    for (const auto& each : file)
      if (const auto* key = find_conflux_key(each))
        take(each, *key);
    // Last, so that Muster's names win over Conflux's.
    std::ranges::move(own, std::back_inserter(translated));
  }

  void take_conflux_variable(const std::string& name, const std::string& value,
                             bool is_enabled) {
    constexpr std::string_view prefix = "CONFLUX_";
    if (!name.starts_with(prefix) || value.empty()
        || keys::find(name) != nullptr)
      return;
    const entry each{name.substr(prefix.size()), value, "environment " + name};
    const auto* key = find_conflux_key(each);
    if (key == nullptr && is_enabled)
      take_unlisted(each);
    else if (key != nullptr && is_enabled)
      take(each, *key);
    else if (key != nullptr)
      warn(each, "ignored, because conflux.enabled is not set to true");
  }

  void take_spring_file(std::span<const entry> file, const spring_file& kind) {
    translated.push_back(
        {std::string(kind.owner->name) + ".enabled", "true", loaded_.file});
    std::vector<foreign_key> known;
    for (const auto& key : kind.owner->spring_keys)
      known.push_back(
          key.setting.empty()
              ? foreign_key{key.name, foreign_kind::unused, key.why_unused}
              : foreign_key{key.name, foreign_kind::alias, key.setting});
    for (const auto& each : file)
      if (each.key == "server.port")
        add(each, kind.port_setting, each.value);
      else if (const auto* key = find_foreign(known, each.key))
        take(each, *key);
      else
        translated.push_back(each);
  }

private:
  void take(const entry& each, const foreign_key& key) {
    const std::string value(values::trim(each.value));
    if (value.empty() && each.problem.empty())
      return;
    switch (key.kind) {
    case foreign_kind::alias:
      return add(each, key.text, value);
    case foreign_kind::unused:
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
      if (const auto hours = values::number(value); hours && *hours <= 87'600)
        return add(each, key.text, std::to_string(*hours * 3'600));
      return reject(each, "'" + value
                              + "' is invalid: expected a number of hours from "
                                "1 to 87600");
    case foreign_kind::tls:
      if (values::flag(value) != false)
        reject(each, "Muster does not read Conflux's TLS settings; replace "
                     "them with tls.* for clients and cluster.tls.* for nodes");
    }
  }

  /// Handles other keys in Conflux's sections that Muster does not know either.
  bool take_unlisted(const entry& each) {
    if (keys::find(each.key) != nullptr || values::trim(each.value).empty())
      return false;
    const auto flat = keys::flatten(each.key);
    if (flat.starts_with("security"))
      reject(each, "unknown security setting (ignoring it could leave the node "
                   "unprotected: correct or remove it)");
    else if (flat.starts_with("database"))
      warn(each, "has no effect: " + std::string(no_metadata_database));
    else if (flat.starts_with("storagemax"))
      warn(each, "has no effect: Muster has no equivalent setting");
    else
      return false;
    return true;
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

  /// Conflux lists Raft ports, but Muster lists its members by main port.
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
    for (const auto written : values::split(each.value, ',')) {
      const auto peer = parse_host_port(values::trim(written), 1);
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

/// Other programs read this variable too, so it only replaces the default, and
/// it cannot turn the log off.
void add_rust_log(entries& all, const process_environment& variables) {
  for (const auto& [name, value] : variables) {
    if (name != "RUST_LOG" || !last_value(all, "log.level").empty())
      continue;
    const auto level = values::lower(value.substr(0, value.find(',')));
    for (const auto* known : {"trace", "debug", "info", "warn", "error"})
      if (level == known)
        all.push_back({"log.level", level, "environment RUST_LOG"});
  }
}

} // namespace

result<void> translate_foreign(entries& all, std::size_t& file_entries,
                               const process_environment& variables,
                               loaded_settings& out) {
  const auto file = std::span(all).first(file_entries);
  const auto overrides = std::span(all).subspan(file_entries);
  foreign_translator to(overrides, out);
  if (const auto spring = as_spring_file(file)) {
    to.take_spring_file(file, *spring);
    for (auto& each : overrides)
      if (each.key == "SERVER_PORT")
        each.key = spring->port_setting;
  } else if (is_conflux_file(out.file, file)) {
    to.take_conflux_file(file);
  } else {
    to.translated.assign(file.begin(), file.end());
  }
  file_entries = to.translated.size();

  auto enabled = last_value(overrides, "conflux.enabled");
  if (enabled.empty())
    enabled = last_value(to.translated, "conflux.enabled");
  const bool has_conflux = values::flag(enabled).value_or(false);
  for (const auto& [name, value] : variables)
    to.take_conflux_variable(name, value, has_conflux);
  if (!to.errors.empty())
    return fail(errc::invalid_argument, to.errors);

  std::ranges::move(overrides, std::back_inserter(to.translated));
  all = std::move(to.translated);
  add_rust_log(all, variables);
  return {};
}

} // namespace muster::source
