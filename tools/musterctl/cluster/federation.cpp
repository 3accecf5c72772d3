// musterctl federation
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/utc_text.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/policy/policy_requests.hpp"

namespace muster::ctl {

namespace {
namespace federation_commands {

namespace doc = conflux;
using boost::json::value;

struct command_options {
  node_options at;
  std::string format = "table";
  std::string subject, home, space, shown_id, discarded_id, applied_id;
  std::vector<std::string> services, configs;
  bool has_requests = false;
  bool is_forced = false;
  bool applies = false;
};
using output = result<std::string>;

result<value> call(const command_options& wanted, const std::string& method,
                   const std::string& route, parameters given = {}) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  node_request request{.method = method,
                       .path = "/muster/v1/federation/" + route,
                       .at_most = milliseconds{120'000},
                       .response_bytes_max = file_bytes_max};
  (method == "POST" ? request.form : request.query) = std::move(given);
  return call_admin_api(
      *node, std::move(request),
      "federation is not enabled on " + node->name()
          + "; start every node with --federation.enabled=true and "
            "--muster.datacenter=NAME");
}

output line_of(const result<value>& done, const char* field = "message") {
  MUSTER_TRY(done);
  return printable(stringify(*done, field)) + '\n';
}

std::string joined(const value& of, const char* name) {
  std::string out;
  for (const auto& one : items_at(of, name))
    out += (out.empty() ? "" : ", ") + stringify(one);
  return out.empty() ? "none" : printable(out);
}

std::string status_as_text(const value& status) {
  const auto yes_no = [](const value& of) {
    return stringify(of, "takesRequests") == "true" ? "yes" : "no";
  };
  auto out =
      "Datacenter:          " + printable(stringify(status, "datacenter"))
      + "\nAddresses:           " + joined(status, "addresses")
      + "\nExported services:   " + joined(status, "services")
      + "\nForwarded requests:  " + yes_no(status) + '\n';
  text_table links{{"link", "state", "lag", "round trip", "takes requests"},
                   {}};
  for (const auto& one : items_at(status, "links"))
    links.rows.push_back({stringify(one, "name"), stringify(one, "state"),
                          stringify(one, "lagMs") + " ms",
                          stringify(one, "roundTripMs") + " ms", yes_no(one)});
  out +=
      links.rows.empty() ? "\nThere are no links.\n" : '\n' + as_table(links);
  text_table spaces{{"namespace", "home"}, {}};
  for (const auto& one : items_at(status, "namespaces"))
    spaces.rows.push_back(
        {stringify(one, "namespace"), stringify(one, "home")});
  if (!spaces.rows.empty())
    out += '\n' + as_table(spaces);
  if (!items_at(status, "warnings").empty())
    out += "\nWarnings:\n";
  for (const auto& one : items_at(status, "warnings"))
    out += "  - " + printable(stringify(one)) + '\n';
  return out;
}

output print_status(const command_options& wanted) {
  const auto status = call(wanted, "GET", "status");
  MUSTER_TRY(status);
  return wanted.format == "table" ? status_as_text(*status)
                                  : doc::shown_as(wanted.format, *status, {});
}

output print_token(const command_options& wanted) {
  return line_of(call(wanted, "POST", "token"), "token");
}

output add_link(const command_options& wanted) {
  constexpr std::size_t token_bytes_max = std::size_t{64} << 10U;
  auto token = wanted.subject.contains("muster-link-")
                       && wanted.subject.size() > 255 // longer than a file name
                   ? output(wanted.subject)
                   : read_file(wanted.subject);
  if (token && token->size() > token_bytes_max)
    return fail(errc::invalid_argument, "this file is too large to be a token");
  return token ? line_of(call(wanted, "POST", "links", {{"link", *token}}))
               : token;
}

output remove_link(const command_options& wanted) {
  return line_of(
      call(wanted, "DELETE", "links", {{"datacenter", wanted.subject}}));
}

output confirm_peer(const command_options& wanted) {
  return line_of(
      call(wanted, "POST", "confirm", {{"datacenter", wanted.subject}}));
}

template <bool Adds>
output change_exports(const command_options& wanted) {
  parameters given;
  for (const auto& one : wanted.services)
    given.emplace_back("services", one);
  for (const auto& one : wanted.configs)
    given.emplace_back("configs", one);
  if (wanted.has_requests)
    given.emplace_back("requests", "true");
  if (given.empty())
    return fail(errc::invalid_argument,
                "name what to change with --services, --configs or --requests");
  const auto done =
      call(wanted, Adds ? "POST" : "DELETE", "exports", std::move(given));
  if (done)
    for (const auto& one : items_at(*done, "warnings"))
      warn(printable(stringify(one)));
  return line_of(done);
}

output promote(const command_options& wanted) {
  const auto done = call(wanted, "POST", "promote",
                         {{"namespace", wanted.subject},
                          {"force", wanted.is_forced ? "true" : "false"}});
  if (done)
    policy_requests::warn_if_no_policy(wanted.at, wanted.subject);
  return line_of(done);
}

output follow(const command_options& wanted) {
  return line_of(call(wanted, "POST", "follow",
                      {{"namespace", wanted.subject}, {"home", wanted.home}}));
}

output unfollow(const command_options& wanted) {
  return line_of(
      call(wanted, "DELETE", "follow", {{"namespace", wanted.subject}}));
}

output conflicts_as_text(const value& found, bool shows_content) {
  const auto& all = items_at(found, "conflicts");
  if (all.empty())
    return "There are no conflicts.\n";
  if (shows_content) {
    const auto& content = value_at(all.front(), "content");
    if (content.is_null())
      return fail(errc::not_found, "this conflict is a removal, or has only "
                                   "gray versions; see --output json");
    return for_output(stringify(content));
  }
  text_table rows{
      {"id", "namespace", "group", "data ID", "local change", "replaced at"},
      {}};
  for (const auto& one : all)
    rows.rows.push_back(
        {stringify(one, "id"), stringify(one, "namespace"),
         stringify(one, "group"), stringify(one, "dataId"),
         stringify(one, "removed") == "true" ? "removal" : "write",
         utc_text(static_cast<std::uint64_t>(doc::integer_at(one, "time")))
             + 'Z'});
  return as_table(rows)
         + (stringify(found, "hasMore") == "true"
                ? "There are more; they are listed once these are gone.\n"
                : "");
}

parameters selection(const command_options& wanted, const std::string& id) {
  const bool is_all = id == "all";
  return {{"namespace", wanted.space},
          {is_all ? "all" : "id", is_all ? "true" : id}};
}

output apply_conflicts(const command_options& wanted) {
  if (!wanted.discarded_id.empty() || !wanted.shown_id.empty())
    return fail(errc::invalid_argument,
                "apply cannot be combined with --show or --discard");
  return line_of(call(wanted, "POST", "conflicts/apply",
                      selection(wanted, wanted.applied_id)));
}

output conflicts(const command_options& wanted) {
  if (wanted.applies)
    return apply_conflicts(wanted);
  if (!wanted.discarded_id.empty())
    return line_of(call(wanted, "DELETE", "conflicts",
                        selection(wanted, wanted.discarded_id)));
  parameters given{{"namespace", wanted.space}};
  if (!wanted.shown_id.empty())
    given.emplace_back("id", wanted.shown_id);
  const auto found = call(wanted, "GET", "conflicts", std::move(given));
  MUSTER_TRY(found);
  if (wanted.format != "table")
    return doc::shown_as(wanted.format, *found, {});
  return conflicts_as_text(*found, !wanted.shown_id.empty());
}

void add_export_options(CLI::App& to, command_options& wanted) {
  to.add_option(
      "--services", wanted.services,
      "NAMESPACE or NAMESPACE/[GROUP@@]SERVICE, in which * is any text");
  to.add_option("--configs", wanted.configs,
                "A namespace whose configs have their home here");
  to.add_flag("--requests", wanted.has_requests,
              "Forwarded Consul requests, such as those for keys");
}

void add_conflict_options(CLI::App& to, command_options& wanted) {
  to.add_option("--namespace", wanted.space, "Only those of this namespace");
  auto* show = to.add_option("--show", wanted.shown_id,
                             "Print the content with this ID");
  to.add_option("--discard", wanted.discarded_id,
                "Delete the one with this ID, or all that are listed (`all`)")
      ->excludes(show);
  add_output_option(to, wanted.format);
  to.require_subcommand(0, 1);
  auto* apply = to.add_subcommand(
      "apply", "Write a conflict at its namespace's home, and delete it");
  apply->callback([&wanted] { wanted.applies = true; });
  apply
      ->add_option("id", wanted.applied_id,
                   "Its ID, or `all` for all that are listed")
      ->required();
  apply->add_option("--namespace", wanted.space,
                    "Only those of this namespace");
}

} // namespace federation_commands
} // namespace

void add_federation(CLI::App& app, action& chosen) {
  namespace run = federation_commands;
  const command_group<run::command_options> commands(
      app, chosen, "federation", "Link clusters in several datacenters");
  auto& options = commands.options();

  add_output_option(*commands.add("status",
                                  "Show the links, exports and warnings",
                                  &run::print_status),
                    options.format);
  commands.add("token", "Print a token with which another cluster links itself",
               &run::print_token);
  commands
      .add("add", "Link this cluster to the one that made a token",
           &run::add_link)
      ->add_option("token", options.subject,
                   "The token, or its file; the default is standard input");
  commands
      .add("remove", "Remove a link and the copies of its services",
           &run::remove_link)
      ->add_option("datacenter", options.subject, "The other datacenter")
      ->required();
  commands
      .add("confirm", "Accept a linked cluster after its restore or recovery",
           &run::confirm_peer)
      ->add_option("datacenter", options.subject, "The other datacenter")
      ->required();
  run::add_export_options(*commands.add("export",
                                        "Share data with all linked clusters",
                                        &run::change_exports<true>),
                          options);
  run::add_export_options(*commands.add("unexport", "Stop sharing data",
                                        &run::change_exports<false>),
                          options);
  auto& promoting = *commands.add(
      "promote", "Make this cluster the home of a namespace", &run::promote);
  promoting.add_option("namespace", options.subject, "Its ID")->required();
  promoting.add_flag("--force", options.is_forced,
                     "Do not wait for the current home and its last writes");
  auto& following = *commands.add(
      "follow", "Replace a namespace's configs with another cluster's",
      &run::follow);
  following.add_option("namespace", options.subject, "Its ID")->required();
  following
      .add_option("--home", options.home, "The datacenter that exports it")
      ->required();
  commands
      .add("unfollow", "Turn the copy of a namespace into local configs",
           &run::unfollow)
      ->add_option("namespace", options.subject, "Its ID")
      ->required();
  run::add_conflict_options(
      *commands.add("conflicts",
                    "List versions that a namespace's home replaced",
                    &run::conflicts),
      options);
}

} // namespace muster::ctl
