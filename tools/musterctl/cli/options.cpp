#include "tools/musterctl/cli/options.hpp"

#include <CLI/CLI.hpp>

namespace muster::ctl {

void add_node_options(CLI::App& group, node_options& wanted) {
  group.add_option("--node", wanted.node,
                   "HOST:PORT of a node to ask (127.0.0.1:8848); with TLS: "
                   "https://HOST:PORT");
  group.add_option("--ca", wanted.ca,
                   "With TLS, and a node that one of the CAs in this file "
                   "vouches for (PEM)");
  // Commands inherit this.
  group.fallthrough();
}

void add_output_option(CLI::App& command, std::string& format) {
  command
      .add_option("--output", format,
                  "table, or json or yaml: a list with an object for each row")
      ->check(CLI::IsMember({"table", "json", "yaml"}));
}

std::string shown(const text_table& rows, const std::string& format) {
  if (format == "yaml")
    return as_yaml(rows);
  return format == "json" ? as_json(rows) : as_table(rows);
}

} // namespace muster::ctl
