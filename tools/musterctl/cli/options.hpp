#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace CLI {
class App;
}

/// Flags that several commands share.
namespace muster::ctl {

/// The CLI11 group of the options that are accepted in any position.
constexpr const char* global_options = "Global options";

/// Declares the global options on the root command. Their values are passed to
/// the chosen command's own declarations (arguments.hpp).
void add_global_options(CLI::App& root);

/// Adds `--node` and `--ca` for the commands of `group`. Call it before those
/// are added. The default is `default_nodes()`.
void add_node_options(CLI::App& group, node_options& options);

/// Adds `--output table|json|yaml`. `format` must live as long as the parser.
void add_output_option(CLI::App& command, std::string& format);

/// The same with `raw`, the default, for commands that print a stored value.
void add_raw_output_option(CLI::App& command, std::string& format);

/// Renders `rows` in the given format.
std::string shown(const text_table& rows, const std::string& format);

} // namespace muster::ctl
