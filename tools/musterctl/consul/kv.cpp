// musterctl kv …
#include <cstdint>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

#include "actors/core/base/text.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/consul/kv_client.hpp"

namespace muster::ctl {

namespace {

/// An unset shell variable must not turn into a request for all keys.
std::string check_kv_key(const std::string& key) {
  if (key.empty())
    return "must not be empty";
  return key.starts_with('/') ? "must not start with '/'" : "";
}

/// CLI11 would accept negative, octal and empty values.
CLI::Option* add_kv_number(CLI::App& command, const char* flag,
                           std::optional<std::uint64_t>& to,
                           const char* about) {
  const auto store = [flag, &to](const std::string& text) {
    to = parse_number<std::uint64_t>(text);
    if (!to)
      throw CLI::ValidationError(flag, "'" + text + "' is not a whole number");
  };
  return command.add_option_function<std::string>(flag, store, about)
      ->option_text("NUMBER");
}

} // namespace

void add_kv(CLI::App& app, action& chosen) {
  const command_group<kv_request> commands(app, chosen, "kv",
                                           "Read and write Consul keys");
  auto& options = commands.options();
  commands.parent().add_option(
      "--consul-port", options.consul_port,
      "Port of the node's Consul API (default: ask the node). "
      "The ACL token is read from CONSUL_HTTP_TOKEN");
  const auto add = [&](const char* name, const char* about, kv_command* does) {
    return commands.add(
        name, about, [does](const kv_request& parsed) -> result<std::string> {
          const auto consul = open_consul(parsed);
          MUSTER_TRY(consul);
          return does(*consul, parsed);
        });
  };
  auto* all = add("list", "List keys", &list_keys);
  all->add_option("prefix", options.key, "Only keys that start with this");
  add_output_option(*all, options.format);
  auto* get = add("get", "Print the value of a key", &get_key);
  add_raw_output_option(*get, options.format);
  auto* put = add("put", "Set the value of a key", &put_key);
  auto* removal = add("remove", "Delete a key", &remove_key)->alias("delete");
  for (auto* each : {get, put, removal})
    each->add_option("key", options.key, "Name of the key")
        ->required()
        ->check(check_kv_key);
  auto* value = put->add_option_function<std::string>(
      "value", [&to = options](const std::string& text) { to.value = text; },
      "New value (default: standard input)");
  put->add_option("-f,--file", options.file, "Read the value from this file")
      ->excludes(value);
  add_kv_number(*put, "--flags", options.flags,
                "Number to store with the key (default: 0)");
  add_kv_number(*put, "--cas", options.cas,
                "Write only if the key has this modifyIndex; 0 means that it "
                "must not exist");
  auto* cas = add_kv_number(*removal, "--cas", options.cas,
                            "Delete only if the key has this modifyIndex");
  removal
      ->add_flag("--recurse", options.recurses,
                 "Delete all keys that start with KEY")
      ->excludes(cas);
}

} // namespace muster::ctl
