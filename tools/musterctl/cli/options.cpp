#include "tools/musterctl/cli/options.hpp"

#include <utility>

#include <CLI/CLI.hpp>

#include "tools/musterctl/client/contexts.hpp"

namespace muster::ctl {

namespace {

void declare_node_options(CLI::App& command, std::string* node,
                          std::string* ca) {
  const auto add = [&](const char* flag, std::string* to, const char* about) {
    return command
        .add_option_function<std::string>(
            flag,
            [to](const std::string& value) {
              if (to != nullptr)
                *to = value;
            },
            about)
        ->group(global_options);
  };
  add("--node", node,
      "Node to connect to; use https://HOST:PORT for TLS. Of several, the "
      "first ready one is used (default: $MUSTER_ADDR, the current context, "
      "or 127.0.0.1:8848)")
      ->option_text("HOST:PORT,...");
  add("--ca", ca,
      "Use TLS, and verify the node with the CA certificates in this PEM file "
      "(default: $MUSTER_CACERT)");
}

constexpr const char* output_help =
    "Format of lists and reports (default: $MUSTER_OUTPUT, or table)";

} // namespace

void add_global_options(CLI::App& root) {
  root.add_option("--context")
      ->description("Use the nodes, TLS files and login of this context "
                    "(default: $MUSTER_CONTEXT, or the current one)")
      ->option_text("NAME")
      ->group(global_options);
  declare_node_options(root, nullptr, nullptr);
  root.add_option("--client-cert")
      ->description("Use TLS, and present this PEM certificate to the node "
                    "(default: $MUSTER_CLIENT_CERT)")
      ->option_text("FILE")
      ->group(global_options);
  root.add_option("--client-key")
      ->description("Key of that certificate, unless it is in the same file "
                    "(default: $MUSTER_CLIENT_KEY)")
      ->option_text("FILE")
      ->group(global_options);
  root.add_option("-o,--output")
      ->description(output_help)
      ->option_text("table|json|yaml")
      ->group(global_options);
}

void add_node_options(CLI::App& group, node_options& options) {
  // The context is not known yet when the commands are declared.
  group.preparse_callback([&options](std::size_t) {
    if (auto nodes = default_nodes(); !nodes.empty())
      options.node = std::move(nodes);
  });
  declare_node_options(group, &options.node, &options.ca);
  // Commands inherit this.
  group.fallthrough();
}

void add_output_option(CLI::App& command, std::string& format) {
  command.add_option("-o,--output", format, output_help)
      ->check(CLI::IsMember({"table", "json", "yaml"}))
      ->group(global_options);
}

void add_raw_output_option(CLI::App& command, std::string& format) {
  command
      .add_option_function<std::string>(
          "-o,--output",
          [&format](const std::string& word) {
            format = word == "raw" ? "" : word;
          },
          "raw prints only the value; the others add metadata (default: raw)")
      ->check(CLI::IsMember({"raw", "table", "json", "yaml"}))
      ->group(global_options);
}

std::string shown(const text_table& rows, const std::string& format) {
  if (format == "yaml")
    return as_yaml(rows);
  return format == "json" ? as_json(rows) : as_table(rows);
}

} // namespace muster::ctl
