// musterctl kv …
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

#include "actors/core/base/text.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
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
  auto* group = app.add_subcommand("kv", "Read and write Consul keys");
  group->require_subcommand(1);
  const auto wanted = std::make_shared<kv_request>();
  add_node_options(*group, wanted->at);
  group->add_option("--consul-port", wanted->consul_port,
                    "Port of the node's Consul API (default: ask the node). "
                    "The ACL token is read from CONSUL_HTTP_TOKEN");
  const auto add = [&](const char* name, const char* about, kv_command* does) {
    const action work = [wanted, does]() -> result<std::string> {
      const auto consul = open_consul(*wanted);
      MUSTER_TRY(consul);
      return does(*consul, *wanted);
    };
    return group->add_subcommand(name, about)->callback([work, &chosen] {
      chosen = work;
    });
  };
  auto* all = add("list", "List keys", &list_keys);
  all->add_option("prefix", wanted->key, "Only keys that start with this");
  add_output_option(*all, wanted->format);
  auto* get = add("get", "Print the value of a key", &get_key);
  add_raw_output_option(*get, wanted->format);
  auto* put = add("put", "Set the value of a key", &put_key);
  auto* removal = add("remove", "Delete a key", &remove_key)->alias("delete");
  for (auto* each : {get, put, removal})
    each->add_option("key", wanted->key, "Name of the key")
        ->required()
        ->check(check_kv_key);
  auto* value = put->add_option_function<std::string>(
      "value", [&to = *wanted](const std::string& text) { to.value = text; },
      "New value (default: standard input)");
  put->add_option("-f,--file", wanted->file, "Read the value from this file")
      ->excludes(value);
  add_kv_number(*put, "--flags", wanted->flags,
                "Number to store with the key (default: 0)");
  add_kv_number(*put, "--cas", wanted->cas,
                "Write only if the key has this modifyIndex; 0 means that it "
                "must not exist");
  auto* cas = add_kv_number(*removal, "--cas", wanted->cas,
                            "Delete only if the key has this modifyIndex");
  removal
      ->add_flag("--recurse", wanted->recurses,
                 "Delete all keys that start with KEY")
      ->excludes(cas);
}

} // namespace muster::ctl
