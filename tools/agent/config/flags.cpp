#include <algorithm>
#include <iterator>

#include "actors/core/base/split.hpp"
#include "protocols/base/filter/literals.hpp"
#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/config/files.hpp"
#include "tools/agent/config/sources.hpp"

namespace muster::agent::conf {

namespace {

enum class takes : std::uint8_t { text, nothing, list_element, map_entry };

struct flag {
  std::string_view name;
  /// The key that the flag sets. If it is empty, `read_sources` handles it.
  std::string_view key;
  takes argument = takes::text;
  /// Only the flags that have an effect are described.
  std::string_view placeholder = {};
  std::string_view help = {};
};

constexpr flag known_flags[] = {
    {"config-dir", "", takes::text, "DIR",
     "Read the .hcl and .json files in DIR. Repeatable."},
    {"config-file", "", takes::text, "FILE", "Read FILE. Repeatable."},
    {"config-format", "", takes::text, "hcl|json",
     "Read all files in this format."},
    {"hcl", "", takes::text, "TEXT", "Apply this HCL last. Repeatable."},
    {"data-dir", "data_dir", takes::text, "DIR",
     "Keep the agent's state in DIR. Required."},
    {"cluster", "", takes::text, "HOST[:PORT],...",
     "Use these nodes instead of retry_join."},
    {"retry-join", "retry_join", takes::list_element, "HOST[:PORT]",
     "A node of the cluster. Repeatable."},
    {"join", "retry_join", takes::list_element, "HOST[:PORT]",
     "The same as -retry-join."},
    {"datacenter", "datacenter", takes::text, "NAME",
     "The cluster's datacenter."},
    {"node", "node_name", takes::text, "NAME",
     "The node name. Default: the host name."},
    {"node-id", "node_id", takes::text, "UUID", "The node ID."},
    {"node-meta", "node_meta", takes::map_entry, "KEY:VALUE",
     "Node metadata. Repeatable."},
    {"advertise", "advertise_addr", takes::text, "IP",
     "This host's address in the catalog."},
    {"advertise-wan", "advertise_addr_wan", takes::text, "IP",
     "Its address for other datacenters."},
    {"bind", "bind_addr", takes::text, "IP", "The default for -advertise."},
    {"client", "client_addr", takes::text, "IP",
     "Serve HTTP and DNS here. Default: 127.0.0.1."},
    {"http-port", "ports.http", takes::text, "PORT",
     "Default: 8500. -1 disables HTTP."},
    {"https-port", "ports.https", takes::text, "PORT", "Default: disabled."},
    {"dns-port", "ports.dns", takes::text, "PORT",
     "Default: 8600. -1 disables DNS."},
    {"domain", "domain", takes::text, "NAME",
     "The DNS domain. Default: consul."},
    {"alt-domain", "alt_domain", takes::text, "NAME", "A second DNS domain."},
    {"recursor", "recursors", takes::list_element, "IP[:PORT]",
     "A DNS server for other names. Repeatable."},
    {"enable-local-script-checks", "enable_local_script_checks", takes::nothing,
     "", "Run the script checks in the files."},
    {"enable-script-checks", "enable_script_checks", takes::nothing, "",
     "The same as -enable-local-script-checks."},
    {"log-level", "log_level", takes::text, "LEVEL",
     "trace, debug, info, warn or error."},
    {"pid-file", "pid_file", takes::text, "FILE",
     "Write the process ID to FILE."},

    {"dev", "", takes::nothing},
    {"server", "server", takes::nothing},
    {"allow-write-http-from", "http_config.allow_write_http_from",
     takes::list_element},
    {"auto-reload-config", "auto_reload_config", takes::nothing},
    {"bootstrap", "bootstrap", takes::nothing},
    {"bootstrap-expect", "bootstrap_expect"},
    {"check_output_max_size", "check_output_max_size"},
    {"default-query-time", "default_query_time"},
    {"disable-host-node-id", "disable_host_node_id", takes::nothing},
    {"disable-keyring-file", "disable_keyring_file", takes::nothing},
    {"encrypt", "encrypt"},
    {"grpc-port", "ports.grpc"},
    {"grpc-tls-port", "ports.grpc_tls"},
    {"join-wan", "retry_join_wan"},
    {"log-file", "log_file"},
    {"log-json", "log_json", takes::nothing},
    {"log-rotate-bytes", "log_rotate_bytes"},
    {"log-rotate-duration", "log_rotate_duration"},
    {"log-rotate-max-files", "log_rotate_max_files"},
    {"max-query-time", "max_query_time"},
    {"non-voting-server", "read_replica", takes::nothing},
    {"primary-gateway", "primary_gateways"},
    {"protocol", "protocol"},
    {"raft-protocol", "raft_protocol"},
    {"read-replica", "read_replica", takes::nothing},
    {"rejoin", "rejoin_after_leave", takes::nothing},
    {"retry-interval", "retry_interval"},
    {"retry-interval-wan", "retry_interval_wan"},
    {"retry-join-wan", "retry_join_wan"},
    {"retry-max", "retry_max"},
    {"retry-max-wan", "retry_max_wan"},
    {"segment", "segment"},
    {"serf-lan-allowed-cidrs", "serf_lan_allowed_cidrs"},
    {"serf-lan-bind", "serf_lan"},
    {"serf-lan-port", "ports.serf_lan"},
    {"serf-wan-allowed-cidrs", "serf_wan_allowed_cidrs"},
    {"serf-wan-bind", "serf_wan"},
    {"serf-wan-port", "ports.serf_wan"},
    {"server-port", "ports.server"},
    {"syslog", "enable_syslog", takes::nothing},
    {"token-dirs", "token_dirs"},
    {"ui", "ui_config.enabled", takes::nothing},
    {"ui-content-path", "ui_config.content_path"},
    {"ui-dir", "ui_config.dir"}};

struct given_flag {
  const flag* known;
  value argument;
};

/// Removes one flag and its value from the arguments, as Go's `flag` does.
given_flag take_flag(std::span<const std::string>& arguments) {
  std::string_view word = arguments.front();
  arguments = arguments.subspan(1);
  if (!word.starts_with('-'))
    throw invalid_config{"unexpected argument " + filter::quote(word)
                         + ": a boolean flag takes its value after \"=\", and "
                           "a list repeats its flag"};
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  const bool has_value = word.contains('=');
  const auto name = take_until(word, '=');
  given_flag out{std::ranges::find(known_flags, name, &flag::name), {}};
  out.argument.type = value::kind::text;
  out.argument.path = '-' + std::string(name);
  if (out.known == std::end(known_flags))
    out.argument.refuse("is not a flag of the agent; see -help");
  if (has_value) {
    out.argument.text = word;
  } else if (out.known->argument == takes::nothing) {
    out.argument.text = "true";
  } else if (arguments.empty()) {
    out.argument.refuse("needs a value");
  } else {
    out.argument.text = arguments.front();
    arguments = arguments.subspan(1);
  }
  return out;
}

/// Adds the flag to a document, as if a file had set its key.
void set_key(given_flag given, value& document) {
  auto keys = split(given.known->key, '.');
  const auto text = given.argument.text;
  if (given.known->argument == takes::map_entry) {
    std::string_view rest = text;
    keys.push_back(take_until(rest, ':'));
    given.argument.text = rest;
  }
  auto* member = &document;
  for (const auto key : keys) {
    member = &member->children.emplace_back();
    member->key = key;
  }
  given.argument.key = keys.back();
  *member = std::move(given.argument);
}

format read_format(const value& argument) {
  if (argument.text != "hcl" && argument.text != "json")
    argument.refuse("must be hcl or json, not " + filter::quote(argument.text));
  return argument.text == "hcl" ? format::hcl : format::json;
}

} // namespace

sources read_sources(std::span<const std::string> arguments) {
  sources out;
  value lists;
  value scalars;
  std::vector<std::string> paths;
  std::vector<value> fragments;
  std::optional<format> forced;
  if (!arguments.empty() && arguments.back() == "--")
    arguments = arguments.first(arguments.size() - 1);
  while (!arguments.empty()) {
    auto given = take_flag(arguments);
    const auto name = given.known->name;
    const auto& text = given.argument.text;
    if (name == "config-dir" || name == "config-file") {
      paths.push_back(text);
    } else if (name == "config-format") {
      forced = read_format(given.argument);
    } else if (name == "hcl") {
      fragments.push_back(parse_document(text, format::hcl, "-hcl"));
    } else if (name == "cluster") {
      out.cluster.push_back(text);
    } else if (name != "dev") {
      auto& document =
          given.known->argument == takes::list_element ? lists : scalars;
      set_key(std::move(given), document);
    } else if (given.argument.as_flag()) {
      given.argument.refuse("is not supported: the agent is never a server. "
                            "Run musterd, which serves Consul's API itself");
    }
  }
  // Flags win over files, but their list elements come first.
  out.documents.push_back(std::move(lists));
  for (const auto& path : paths)
    read_path(path, forced, out);
  out.documents.push_back(std::move(scalars));
  std::ranges::move(fragments, std::back_inserter(out.documents));
  return out;
}

} // namespace muster::agent::conf

std::string muster::agent::describe_flags() {
  constexpr std::size_t help_column = 31;
  std::string out;
  for (const auto& known : conf::known_flags) {
    if (known.help.empty())
      continue;
    auto usage =
        "  -" + std::string(known.name) + ' ' + std::string(known.placeholder);
    usage.resize(std::max(help_column, usage.size() + 1), ' ');
    out.append(usage).append(known.help).push_back('\n');
  }
  return out;
}
