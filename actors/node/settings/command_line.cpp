#include "actors/node/settings/command_line.hpp"

#include <algorithm>
#include <array>
#include <exception>
#include <filesystem>
#include <span>
#include <utility>

#include <CLI/CLI.hpp>

#include "actors/core/base/redaction.hpp"
#include "actors/node/settings/command_list.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/nearest_key.hpp"
#include "actors/node/settings/text_file.hpp"
#include "actors/node/version/version.hpp"
#include "actors/support/settings/values.hpp"

namespace muster {
namespace {

constexpr const char* origin_name = "command line";

/// `--a.b=c`, `-Da.b=c`, `-Dname=c`: the dotted form of any setting. Flags have
/// no dot in their name.
bool take_dotted(std::string_view argument, command_line& out) {
  const auto equal = argument.find('=');
  auto name = argument.substr(0, equal);
  if (name.starts_with("-D"))
    name.remove_prefix(2);
  else if (name.starts_with("--") && name.find('.') != name.npos)
    name.remove_prefix(2);
  else
    return false;
  if (name.empty())
    return false;
  // `-Dname` without a value is true, as a JVM has it.
  const auto value
    = equal == argument.npos ? "true" : argument.substr(equal + 1);
  out.entries.push_back({std::string(name), std::string(value), origin_name});
  return true;
}

/// Whether `next` is the value of a secret, as in `--db.password SECRET`.
/// Without this, the secret would be an unexpected argument.
bool is_secret_after(std::string_view argument, const source::entry& taken,
                     std::string_view next) {
  const auto* key = keys::find(taken.key);
  return key != nullptr && key->hidden && !keys::is_in_family(taken.key)
         && !argument.contains('=') && !next.starts_with("--")
         && !next.starts_with("-D") && !(next.size() == 2 && next[0] == '-');
}

/// Names the first argument that is not understood. Values are never quoted,
/// because they may be secrets.
std::string unexpected_argument(const CLI::App& app,
                                std::span<const char* const> arguments) {
  const auto left = app.remaining();
  if (left.empty())
    return "unexpected argument";
  const std::string_view first = left.front();
  if (first.starts_with("--") && first.size() > 2)
    return "unknown option " + std::string(leading_name(first));
  if (first.starts_with('-'))
    return "unknown option " + std::string(first.substr(0, 2));
  const auto at = std::ranges::find(arguments, first);
  return "argument " + std::to_string(at - arguments.begin())
         + " was not expected (it is not shown, because it may be a secret); "
           "write settings as --name=value";
}

/// Batata's -c is a file, Nacos' -c is a list of members.
bool means_file(const std::string& value) {
  std::error_code failed;
  return source::has_extension(value, ".yml")
         || source::has_extension(value, ".yaml")
         || source::has_extension(value, ".properties")
         || std::filesystem::is_regular_file(value, failed);
}

struct flags {
  std::string config, file_or_members, mode;
  bool check = false;
  bool list = false;
  bool list_permissions = false;
  bool startup_script = false;
  /// Value and key of the flags that are nothing but a short name of a key.
  struct named {
    const char* flag;
    const char* key;
    const char* help;
    std::string value{};
  };
  std::array<named, 15> plain{{
    {"--data", "data.dir", "Data directory (default: ./data)"},
    {"--bind", "server.address", "IP address to listen on (default: 0.0.0.0)"},
    {"--port", "server.main.port",
     "Main HTTP port (default: 8848); gRPC uses PORT+1000, the cluster PORT+1001"},
    {"--advertise", "server.ip",
     "Name or IP address at which other nodes reach this one"},
    {"--join", "cluster.join",
     "Join the cluster of these nodes; a DNS name may have several addresses"},
    {"--bootstrap-expect", "cluster.bootstrap-expect",
     "Bootstrap a cluster once this many empty nodes have found each other"},
    {"--join-token", "cluster.join-token",
     "Secret for joining and for TLS between nodes (also MUSTER_CLUSTER_JOIN_TOKEN)"},
    {"--members", "member.list",
     "Instead of --join: main addresses of all nodes, including this one"},
    {"--moved", "cluster.moved",
     "Old and new main addresses of members that have moved"},
    {"--log-level", "log.level", "trace, debug, info (default), warn, error or off"},
    {"--log-format", "log.format", "plain (default) or json"},
    {"-f,--function-mode,--function_mode", "functionMode",
     "config, naming, microservice, ai, all"},
    {"-d,--deployment", "deployment.type", "merged, server, console"},
    {"--db-url", "db.url", "SQL database that receives a copy of the data"},
    {"-p", "embeddedStorage", "embedded: no external database"},
  }};
};

constexpr const char* help_before_modules = R"(APIs:
  The Nacos API (ports 8848 and 9848) and the console (8081) are on by default.
)";

constexpr const char* help_after_modules =
  R"(  --security.mode=strict      Require authentication on all APIs

Settings:
  Any setting can be given as --dotted.name=value or -Ddotted.name=value. These
  override flags, which override environment variables (MUSTER_DOTTED_NAME),
  which override the file. conf/application.yml describes all settings.

Examples:
  musterd --data ./data --consul.enabled=true --dns.enabled=true
  musterd --join node1,node2,node3 --bootstrap-expect 3 --join-token TOKEN
  musterd --config /etc/muster/application.yml --check-config)";

std::string help_footer() {
  std::string out = help_before_modules;
  const settings defaults;
  for (const auto* spec : module_specs()) {
    if (spec->is_enabled(defaults))
      continue;
    auto flag = "  --" + std::string(spec->name) + ".enabled=true ";
    flag.resize(std::max<std::size_t>(30, flag.size()), ' ');
    out.append(flag).append(spec->title);
    const auto ports = ports_of({&spec, 1}, defaults);
    if (!ports.empty()) {
      if (ports.front().spec->kind != frontend::port_kind::custom)
        out += " API";
      out += ports.size() > 1 ? ", ports " : ", port ";
      out += std::to_string(ports.front().port);
    }
    if (ports.size() > 1)
      out += " and " + std::to_string(ports.back().port);
    out += '\n';
  }
  return out + help_after_modules;
}

void improve_help(CLI::App& app, const flags& declared) {
  for (const auto& [flag, type] :
       {std::pair{"--config", "FILE"}, {"-c", "FILE|MEMBERS"},
        {"--data", "DIR"}, {"--bind", "IP"}, {"--port", "PORT"},
        {"--advertise", "HOST"}, {"--join", "HOST[:PORT],..."},
        {"--bootstrap-expect", "N"}, {"--join-token", "TOKEN"},
        {"--members", "HOST:PORT,..."}, {"--moved", "OLD=NEW,..."},
        {"--log-level", "LEVEL"}, {"--log-format", "FORMAT"},
        {"--db-url", "URL"}, {"--mode", "standalone|cluster"}})
    app.get_option(flag)->option_text(type);
  // Flags of Nacos' start script are accepted, but have no effect.
  for (const auto& each : declared.plain)
    if (const auto* key = keys::find(each.key);
        key != nullptr && key->does != keys::effect::effective) {
      const std::string names = each.flag;
      app.get_option(names.substr(0, names.find(',')))->group("");
    }
  app.footer(help_footer());
}

void declare(CLI::App& app, flags& into) {
  app.add_option("--config", into.config,
                 "Settings file: .yml, .yaml or .properties");
  app.add_option("-c", into.file_or_members,
                 "Short for --config or --members, depending on the value");
  for (auto& each : into.plain)
    app.add_option(each.flag, each.value, each.help);
  app.add_option("-m,--mode", into.mode, "standalone ignores any member list")
    ->check(CLI::IsMember({"standalone", "cluster"}));
  app.add_flag("--check-config", into.check,
               "Validate the settings, print a summary and exit");
  app.add_flag("--list-interfaces", into.list,
               "List all flags, settings, routes and messages, and exit");
  app.add_flag("--list-permissions", into.list_permissions,
               "List the permission of every route and gRPC method, and exit");
  app.add_flag("-s", into.startup_script)->group("");
  app.set_version_flag("--version", std::string(version_text()));
  improve_help(app, into);
}

/// The options that work on a data directory instead of starting a node.
class recovery_options {
public:
  explicit recovery_options(CLI::App& app)
      : report_(app.add_flag("--recovery-report", wants_report_,
                             "Show which partitions a stopped member's data "
                             "directory holds, then exit")),
        force_(app.add_option("--force-new-cluster", value_,
                              "After the loss of a majority, make this stopped "
                              "member a new cluster, then exit")),
        reset_(app.add_option("--reset-password", value_,
                              "Have the node that runs on --data generate a "
                              "new password for a user, print it, then exit")),
        token_(app.add_option("--create-join-token", value_,
                              "Print a join token for the cluster of --data "
                              "that expires after a time such as 1h, then "
                              "exit")) {
    token_->type_name("TIME")->excludes(report_, force_, reset_);
    force_->type_name("CLUSTER-ID")->excludes(report_);
    reset_->type_name("USER")->excludes(report_)->excludes(force_);
    for (auto* each : {report_, force_, reset_})
      each->group("Recovery");
    app.add_option("--recover-from", sources_,
                   "With --recovery-report or --force-new-cluster, also read "
                   "this data directory of another survivor; can be repeated")
        ->type_name("DIR")
        ->allow_extra_args(false)
        ->group("Recovery");
  }

  /// `--check-config` wins, because it promises to change nothing.
  void collect(command_line& out) const {
    if (out.mode != start_mode::serve)
      return;
    out.text = value_;
    out.recovery_sources = sources_;
    if (wants_report_)
      out.mode = start_mode::recovery_report;
    else if (force_->count() > 0)
      out.mode = start_mode::force_new_cluster;
    else if (reset_->count() > 0)
      out.mode = start_mode::reset_password;
    else if (token_->count() > 0)
      out.mode = start_mode::create_join_token;
  }

private:
  bool wants_report_ = false;
  std::string value_;
  std::vector<std::string> sources_;
  CLI::Option* report_;
  CLI::Option* force_;
  CLI::Option* reset_;
  CLI::Option* token_;
};

/// A hint for the first unknown flag that resembles a flag or a setting.
std::string flag_hint(const CLI::App& app) {
  for (const auto& argument : app.remaining()) {
    if (!argument.starts_with("--"))
      continue;
    const auto name = std::string(leading_name(argument).substr(2));
    for (const auto* option : app.get_options())
      for (const auto& known : option->get_lnames())
        if (keys::edit_distance(name, known, 1) <= 1)
          return "; did you mean --" + known + "?";
    if (const auto match = keys::nearest(name, ""))
      return "; did you mean --" + keys::display_name(*match->key) + "=VALUE?";
  }
  return {};
}

void collect(flags& given, command_line& out) {
  source::entries entries;
  const auto add = [&](const char* key, const std::string& value) {
    if (!value.empty())
      entries.push_back({key, value, origin_name});
  };
  for (const auto& each : given.plain)
    add(each.key, each.value);
  if (!given.mode.empty())
    add("standalone", given.mode == "standalone" ? "true" : "false");
  out.file = given.config;
  if (means_file(given.file_or_members) && out.file.empty())
    out.file = given.file_or_members;
  else
    add("member.list", given.file_or_members);
  if (given.startup_script)
    out.warnings.emplace_back("command line -s: has no meaning here");
  out.mode = given.check ? start_mode::check_config : start_mode::serve;
  out.entries.insert(out.entries.begin(), entries.begin(), entries.end());
}

} // namespace

result<command_line> parse_command_line(int argc, const char* const* argv) {
  command_line out;
  std::vector<std::string> rest;
  for (int i = 1; i < argc; ++i)
    if (!take_dotted(argv[i], out))
      rest.emplace_back(argv[i]);
    else if (i + 1 < argc
             && is_secret_after(argv[i], out.entries.back(), argv[i + 1]))
      out.entries.back().value = argv[++i];
  // CLI11 takes a vector from its back.
  std::ranges::reverse(rest);
  CLI::App app("Run a Muster node: a service registry and configuration center.",
               "musterd");
  flags given;
  declare(app, given);
  recovery_options recovery(app);
  try {
    app.parse(rest);
  } catch (const CLI::CallForHelp&) {
    out.text = app.help();
  } catch (const CLI::CallForVersion&) {
    out.text = std::string(version_text()) + "\n";
  } catch (const CLI::ExtrasError&) {
    const std::span arguments(argv, static_cast<std::size_t>(argc));
    return fail(errc::invalid_argument,
                "command line: " + unexpected_argument(app, arguments)
                    + flag_hint(app));
  } catch (const std::exception& problem) {
    return fail(errc::invalid_argument,
                std::string("command line: ") + problem.what()
                    + flag_hint(app));
  }
  if (!out.text.empty()) {
    out.mode = start_mode::print;
    return out;
  }
  if (given.list) {
    out.mode = start_mode::list_interfaces;
    out.text = list_commands(app, "musterd") + keys::listing();
    return out;
  }
  if (given.list_permissions) {
    out.mode = start_mode::list_permissions;
    return out;
  }
  collect(given, out);
  recovery.collect(out);
  if (!out.recovery_sources.empty() && out.mode != start_mode::recovery_report
      && out.mode != start_mode::force_new_cluster)
    return fail(errc::invalid_argument,
                "command line: --recover-from needs --recovery-report or "
                "--force-new-cluster");
  return out;
}

} // namespace muster
