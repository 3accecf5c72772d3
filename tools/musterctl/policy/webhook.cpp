// musterctl webhook
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/text_file.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

namespace muster::ctl {

namespace {
namespace webhook_commands {

struct webhook_options : scope_options {
  node_options at;
  std::string format = "table";
  std::string name, message_format;
  std::string url_file, secret_file;
  std::vector<std::string> events;
  bool replaces = false;
};

using output = result<std::string>;

result<boost::json::value> call_webhooks(const node_client& node,
                                         node_request request) {
  request.path.insert(0, "/muster/v1/webhooks");
  return call_admin_api(node, std::move(request),
                        node.name()
                            + " runs a version of Muster without webhooks");
}

/// The name becomes part of a path.
std::string check_name(const std::string& name) {
  return !name.empty() && !name.starts_with('.')
                 && ascii::is_made_of(name, "-_.")
             ? ""
             : "must have only letters, digits and - _ .";
}

/// Secrets come from files, which keeps them out of the shell's history.
result<std::string> read_secret(const std::string& path) {
  if (path.empty())
    return std::string();
  if (path.contains("://"))
    return fail(errc::invalid_argument,
                "pass the name of a file that contains the URL, not the URL");
  auto bytes = read_file(path);
  MUSTER_TRY(bytes);
  const auto text = muster::source::decode_text(std::move(*bytes));
  MUSTER_TRY(text);
  const auto line = ascii::trim(*text, " \t\r\n");
  if (line.empty() || line.contains('\n') || !is_utf8(line))
    return fail(errc::invalid_argument, path + ": must have one line of text");
  return std::string(line);
}

output add(const node_client& node, const webhook_options& wanted) {
  const auto url = read_secret(wanted.url_file);
  MUSTER_TRY(url);
  const auto secret = read_secret(wanted.secret_file);
  MUSTER_TRY(secret);
  boost::json::object body{
      {"name", wanted.name}, {"url", *url}, {"secret", *secret}};
  if (!wanted.message_format.empty())
    body["format"] = ascii::upper(wanted.message_format);
  body["events"] =
      boost::json::array(wanted.events.begin(), wanted.events.end());
  if (wanted.api == "nacos")
    warn_of_unknown_namespace(node, wanted.scope);
  auto query = scope_query(wanted);
  query.emplace_back("replace", wanted.replaces ? "true" : "false");
  const auto added = call_webhooks(node, {.method = "POST",
                                          .path = "",
                                          .bytes = boost::json::serialize(body),
                                          .query = std::move(query)});
  MUSTER_TRY(added);
  const auto generated = string_at(*added, "secret");
  if (generated.empty())
    return "done\n";
  warn("give this secret to the receiver; it is not shown again");
  return generated + '\n';
}

output list(const node_client& node, const webhook_options& wanted) {
  const auto all = call_webhooks(node, {.path = ""});
  MUSTER_TRY(all);
  text_table out{{"name", "format", "target", "events", "api", "scope",
                  "pending", "dropped", "failure"},
                 {},
                 {"pending", "dropped"}};
  for (const auto& webhook : items_at(*all, "webhooks")) {
    auto& row = out.rows.emplace_back();
    for (const auto& name : out.names)
      row.push_back(name == "events" ? join(strings_at(webhook, name), ",")
                                     : stringify(webhook, name));
  }
  return shown(sorted(std::move(out)), wanted.format);
}

output remove(const node_client& node, const webhook_options& wanted) {
  MUSTER_TRY(
      call_webhooks(node, {.method = "DELETE", .path = '/' + wanted.name}));
  return "done\n";
}

output test(const node_client& node, const webhook_options& wanted) {
  MUSTER_TRY(call_webhooks(
      node, {.method = "POST", .path = '/' + wanted.name + "/test"}));
  return "done\n";
}

CLI::App& with_name(CLI::App* command, webhook_options& wanted) {
  command->add_option("name", wanted.name, "The webhook's name")
      ->required()
      ->check(check_name);
  return *command;
}

void declare_add(const command_group<webhook_options>& commands) {
  auto& wanted = commands.options();
  auto& command = with_name(
      commands.add("add", "Add a webhook for all scopes, or for one", &add),
      wanted);
  command
      .add_option("--url-file", wanted.url_file,
                  "A file with the URL; - is standard input")
      ->option_text("FILE")
      ->required()
      ->check(check_text);
  command
      .add_option("--format", wanted.message_format,
                  "standard (signed JSON, the default), slack, dingtalk, "
                  "feishu or wecom")
      ->option_text("FORMAT")
      ->transform(
          CLI::IsMember({"standard", "slack", "dingtalk", "feishu", "wecom"},
                        CLI::ignore_case));
  command
      .add_option("--secret-file", wanted.secret_file,
                  "A file with the signing secret; for standard, one is "
                  "generated otherwise")
      ->option_text("FILE")
      ->check(check_text);
  command
      .add_option("--events", wanted.events,
                  "The events to send (default: change.*,policy.*)")
      ->option_text("PATTERN,...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(check_text);
  add_scope_options(command, wanted);
  command.add_flag("--replace", wanted.replaces,
                   "Change an existing webhook; it keeps its pending notices, "
                   "and the settings that you omit");
}

} // namespace webhook_commands
} // namespace

void add_webhook(CLI::App& app, action& chosen) {
  namespace own = webhook_commands;
  const command_group<own::webhook_options> commands(
      app, chosen, "webhook", "Send events to a chat or to your own service");
  auto& wanted = commands.options();
  own::declare_add(commands);
  add_output_option(
      *commands.add("list", "List the webhooks and their queues", &own::list),
      wanted.format);
  own::with_name(commands.add("test", "Send a test message now", &own::test),
                 wanted);
  own::with_name(commands.add("remove",
                              "Remove a webhook and its pending notices",
                              &own::remove),
                 wanted);
}

} // namespace muster::ctl
