#pragma once

namespace CLI {
class App;
}

namespace muster::ctl {

/// Sets the `--help` layout. Call it before adding commands, which inherit it.
void set_help_layout(CLI::App& root);

} // namespace muster::ctl
