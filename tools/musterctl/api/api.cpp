// musterctl api …

#include <CLI/CLI.hpp>

#include "tools/musterctl/api/api_client.hpp"
#include "tools/musterctl/cli/command_group.hpp"

namespace muster::ctl {

void add_api(CLI::App& app, action& chosen) {
  const command_group<api_request> commands(app, chosen);
  auto& options = commands.options();
  auto* api = commands.add(
      "api", "Send any HTTP request with your login and print the response",
      &ask_api);
  add_node_options(*api, options.at);
  api->add_option("method", options.method, "GET, POST, PUT, PATCH or DELETE")
      ->required()
      ->option_text("METHOD")
      ->check(CLI::IsMember({"GET", "POST", "PUT", "PATCH", "DELETE"}));
  api->add_option("target", options.target,
                  "Path and query string, already percent-encoded")
      ->required();
  auto* fields =
      api->add_option("-d,--data", options.fields,
                      "Form field: NAME=VALUE or NAME@FILE. Can be repeated")
          ->allow_extra_args(false);
  api->add_option("-H,--header", options.headers,
                  "Request header: 'Name: value'. Can be repeated")
      ->allow_extra_args(false);
  auto* body = api->add_option("--body", options.body,
                               "Request body, instead of form fields")
                   ->excludes(fields);
  api->add_option("--body-file", options.body_file,
                  "Read the request body from this file; - is standard input")
      ->excludes(fields, body);
}

} // namespace muster::ctl
