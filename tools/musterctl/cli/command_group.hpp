#pragma once

#include <concepts>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"

namespace muster::ctl {

/// Declares commands whose arguments are parsed into one `Options`. The
/// commands keep it alive, so the group itself can end before the parse.
template <class Options>
class command_group {
public:
  /// For commands directly below `app`.
  command_group(CLI::App& app, action& chosen)
      : parent_(app), chosen_(chosen) {}

  /// For `NAME COMMAND`, with `--node` and `--ca` parsed into `Options::at`.
  command_group(CLI::App& app, action& chosen, const char* name,
                const char* about)
      : command_group(*app.add_subcommand(name, about), chosen) {
    parent_.require_subcommand(1);
    add_node_options(parent_, options_->at);
  }

  CLI::App& parent() const { return parent_; }
  Options& options() const { return *options_; }

  /// Adds a command that calls `handler(options)`, or `handler(node, options)`
  /// with the user's login. `validate` runs during the parse, so a CLI11 error
  /// that it throws is a usage error.
  template <class Handler>
  CLI::App* add(const std::string& name, const std::string& about,
                Handler handler, void (*validate)(Options&) = nullptr) const {
    return parent_.add_subcommand(name, about)
        ->callback([handler, validate, parsed = options_, &chosen = chosen_] {
          if (validate != nullptr)
            validate(*parsed);
          chosen = [handler, parsed] { return execute(handler, *parsed); };
        });
  }

private:
  template <class Handler>
  static result<std::string> execute(const Handler& handler,
                                     const Options& parsed) {
    if constexpr (std::invocable<const Handler&, const Options&>) {
      return handler(parsed);
    } else {
      const auto node = node_client::of_user(parsed.at);
      MUSTER_TRY(node);
      return handler(*node, parsed);
    }
  }

  CLI::App& parent_;
  action& chosen_;
  std::shared_ptr<Options> options_ = std::make_shared<Options>();
};

} // namespace muster::ctl
