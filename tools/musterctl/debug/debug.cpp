// musterctl debug
#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/debug/debug_archive.hpp"

namespace muster::ctl {

void add_debug(CLI::App& app, action& chosen) {
  const command_group<debug_request> commands(app, chosen);
  auto& options = commands.options();
  auto* debug = commands.add(
      "debug", "Collect diagnostics from all members into one archive",
      &write_debug_archive);
  debug->add_option("file", options.file,
                    "New ZIP archive (default: muster-debug-TIME.zip)");
  add_node_options(*debug, options.at);
  debug
      ->add_option("--duration", options.duration_s,
                   "How long to sample metrics and the CPU (default: 10, at "
                   "most 60)")
      ->option_text("SECONDS")
      ->check(CLI::Range(1U, 60U));
  debug
      ->add_option("--timeout", options.timeout_s,
                   "How long to wait for a member's response (default: 10)")
      ->option_text("SECONDS")
      ->check(CLI::Range(1U, 600U));
}

} // namespace muster::ctl
