#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"

namespace CLI {
class App;
}

/// The commands of musterctl, one file each.
namespace muster::ctl {

/// What a command line asks for: does it; -> what to print.
using action = std::function<result<std::string>()>;

/// Add a command to the program; when it is the one that was given, `chosen` is
/// set. Both references outlive the parse.
void add_status(CLI::App& app, action& chosen);
void add_health(CLI::App& app, action& chosen);
void add_debug(CLI::App& app, action& chosen);
void add_kv(CLI::App& app, action& chosen);
void add_hosts(CLI::App& app, action& chosen);
void add_xds(CLI::App& app, action& chosen);
void add_k8s(CLI::App& app, action& chosen);
void add_federation(CLI::App& app, action& chosen);
void add_operator(CLI::App& app, action& chosen);
void add_tls(CLI::App& app, action& chosen);
void add_member(CLI::App& app, action& chosen);
void add_database(CLI::App& app, action& chosen);
void add_migrate(CLI::App& app, action& chosen);
void add_bridge(CLI::App& app, action& chosen);
void add_backup(CLI::App& app, action& chosen);
void add_resume(CLI::App& app, action& chosen);
void add_context(CLI::App& app, action& chosen);
void add_login(CLI::App& app, action& chosen);
void add_whoami(CLI::App& app, action& chosen);
void add_user(CLI::App& app, action& chosen);
void add_administrator(CLI::App& app, action& chosen);
void add_config(CLI::App& app, action& chosen);
/// Call it last, because it uses the options that others add to `config`.
void add_config_watch(CLI::App& app, action& chosen);
void add_naming(CLI::App& app, action& chosen);
void add_namespace(CLI::App& app, action& chosen);
void add_policy(CLI::App& app, action& chosen);
void add_change(CLI::App& app, action& chosen);
void add_webhook(CLI::App& app, action& chosen);
void add_api(CLI::App& app, action& chosen);
void add_role(CLI::App& app, action& chosen);
void add_permission(CLI::App& app, action& chosen);

/// Replaces this process by the host agent. It returns only if that fails.
error run_agent(std::vector<std::string> arguments);

/// Parses and does it. Prints to standard output, errors to standard error.
/// -> exit code: 0, 1 if it could not be done, 2 for a wrong command line
int run(int argc, const char* const* argv);

} // namespace muster::ctl
