#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace CLI {
class App;
}

/// Flags that several commands have.
namespace muster::ctl {

/// `--node` and `--ca`, before or behind the commands of `group`, which are
/// added later.
void add_node_options(CLI::App& group, node_options& wanted);

/// `--output table|json|yaml`; `format` lives as long as the command line.
void add_output_option(CLI::App& command, std::string& format);

/// In that format.
std::string shown(const text_table& rows, const std::string& format);

} // namespace muster::ctl
