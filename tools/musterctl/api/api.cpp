// musterctl api …
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/api/api_client.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"

namespace muster::ctl {

void add_api(CLI::App& app, action& chosen) {
  auto* api = app.add_subcommand(
      "api", "Sends any request, with the log-in, and prints the answer");
  const auto wanted = std::make_shared<api_request>();
  add_node_options(*api, wanted->at);
  api->add_option("method", wanted->method, "The request's method")
      ->required()
      ->check(CLI::IsMember({"GET", "POST", "PUT", "PATCH", "DELETE"}));
  api->add_option("target", wanted->target, "Path and query, sent as they are")
      ->required();
  auto* fields = api->add_option("-d,--data", wanted->fields,
                                 "NAME=VALUE or NAME@FILE: a field of a form")
                     ->allow_extra_args(false);
  api->add_option("-H,--header", wanted->headers, "'Name: value'")
      ->allow_extra_args(false);
  auto* body = api->add_option("--body", wanted->body, "In place of a form")
                   ->excludes(fields);
  api->add_option("--body-file", wanted->body_file,
                  "Likewise, of a file; - is standard input")
      ->excludes(fields, body);
  api->callback(
      [wanted, &chosen] { chosen = [wanted] { return ask_api(*wanted); }; });
}

} // namespace muster::ctl
