#pragma once

namespace CLI {
class App;
}

namespace muster::ctl {

/// Sets the layout of the help pages. Call it before commands are added, which
/// inherit it.
void set_help_layout(CLI::App& root);

} // namespace muster::ctl
