// musterctl api …
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/api/api_client.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"

namespace muster::ctl {

void add_api(CLI::App& app, action& chosen) {
  auto* api = app.add_subcommand(
      "api", "Send any HTTP request with your login and print the response");
  const auto wanted = std::make_shared<api_request>();
  add_node_options(*api, wanted->at);
  api->add_option("method", wanted->method, "GET, POST, PUT, PATCH or DELETE")
      ->required()
      ->option_text("METHOD")
      ->check(CLI::IsMember({"GET", "POST", "PUT", "PATCH", "DELETE"}));
  api->add_option("target", wanted->target,
                  "Path and query string, already percent-encoded")
      ->required();
  auto* fields =
      api->add_option("-d,--data", wanted->fields,
                      "Form field: NAME=VALUE or NAME@FILE. Can be repeated")
          ->allow_extra_args(false);
  api->add_option("-H,--header", wanted->headers,
                  "Request header: 'Name: value'. Can be repeated")
      ->allow_extra_args(false);
  auto* body = api->add_option("--body", wanted->body,
                               "Request body, instead of form fields")
                   ->excludes(fields);
  api->add_option("--body-file", wanted->body_file,
                  "Read the request body from this file; - is standard input")
      ->excludes(fields, body);
  api->callback(
      [wanted, &chosen] { chosen = [wanted] { return ask_api(*wanted); }; });
}

} // namespace muster::ctl
