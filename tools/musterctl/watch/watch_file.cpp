#include "tools/musterctl/watch/watch_file.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <memory>
#include <system_error>
#include <tuple>
#include <utility>

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/core/base/base64.hpp"
#include "muster/client.hpp"
#include "tools/client/files.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace watching {

namespace fs = std::filesystem;
using conflux::must;
using conflux::refuse;

std::string first_line_of(const std::string& file) {
  const auto text = conflux::plain_text(must(read_file(file)));
  return text.substr(0, text.find('\n'));
}

/// Reads the saved login each time, so that a new one takes effect.
std::string token_for(const watch_request& wanted,
                      const std::vector<std::string>& addresses) {
  for (const auto& address : addresses) {
    conflux::command_options at;
    at.server = address;
    at.ca = wanted.at.ca;
    auto token =
        wanted.is_conflux
            ? conflux::client::of_user(at).token()
            : must(node_client::of_user({address, at.ca})).login().token;
    if (!token.empty())
      return token;
  }
  return {};
}

void add_servers(const watch_request& wanted, sdk::options& to) {
  const auto addresses = addresses_in(
      wanted.is_conflux
          ? conflux::with_port(conflux::server_or_default(wanted.at.node))
          : wanted.at.node);
  std::vector<node_client> nodes;
  nodes.reserve(addresses.size());
  for (const auto& address : addresses)
    nodes.push_back(must(node_client::of_user({address, wanted.at.ca})));
  // A token that one node gets over TLS must not reach another in plain text.
  const auto secure = std::ranges::find_if(
      nodes, [](const node_client& each) { return each.ca().has_value(); });
  if (secure != nodes.end())
    to.ca_file = secure->ca().value_or("");
  for (const auto& each : nodes)
    to.endpoints.push_back((secure != nodes.end() ? "https://" : "http://")
                           + each.name());
  std::tie(to.client_certificate, to.client_key) = client_certificate();
  to.token_source = [wanted, addresses] {
    try {
      return token_for(wanted, addresses);
    } catch (const conflux::stop& ended) {
      throw sdk::error(sdk::error::cause::refused, ended.why.message);
    }
  };
}

sdk::options options_of(const watch_request& wanted) {
  sdk::options out;
  out.api = wanted.is_conflux ? sdk::protocol::conflux : sdk::protocol::nacos;
  add_servers(wanted, out);
  out.names = {wanted.name};
  out.tenant = wanted.tenant.empty() && wanted.is_conflux
                   ? stringify(conflux::read_defaults(), "default_tenant")
                   : wanted.tenant;
  out.app = wanted.app;
  out.env = wanted.env;
  if (!wanted.space.empty())
    out.namespace_id = wanted.space;
  if (!wanted.group.empty())
    out.group = wanted.group;
  const auto labels = conflux::pairs_in(wanted.labels, "--labels");
  for (const auto& each : labels)
    out.labels[each.key()] = stringify(each.value());
  out.user = wanted.user;
  if (!wanted.password_file.empty())
    out.password = first_line_of(wanted.password_file);
  out.snapshot_path = wanted.snapshot;
  if (!wanted.snapshot.empty()) {
    const auto line = first_line_of(wanted.snapshot_key_file);
    out.snapshot_key =
        decode(base64::plain, line.substr(0, line.find('='))).value_or("");
    if (out.snapshot_key.size() != 32)
      refuse(wanted.snapshot_key_file
             + " must contain the output of 'openssl rand -base64 32'");
  }
  out.boot = wanted.is_once ? sdk::boot_strategy::fail_safe
                            : sdk::boot_strategy::start_empty;
  out.on_problem = &warn;
  return out;
}

/// Returns how the command has failed, or "".
std::string run_command(std::string command) {
  posix_spawnattr_t attributes;
  sigset_t none;
  sigemptyset(&none);
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  std::string shell = "/bin/sh";
  std::string flag = "-c";
  const std::array<char*, 4> words{shell.data(), flag.data(), command.data(),
                                   nullptr};
  pid_t child = 0;
  const int cause = posix_spawn(&child, shell.c_str(), nullptr, &attributes,
                                words.data(), environ);
  posix_spawnattr_destroy(&attributes);
  int status = 0;
  if (cause != 0 || waitpid(child, &status, 0) < 0)
    return "the command cannot be run: "
           + std::generic_category().message(cause != 0 ? cause : errno);
  if (WIFSIGNALED(status))
    return "the command was ended by signal "
           + std::to_string(WTERMSIG(status));
  return status == 0
             ? ""
             : "the command exited with " + std::to_string(WEXITSTATUS(status));
}

/// It is next to the real file, whose directory must be writable anyway.
fs::path pending_marker_of(const std::string& file) {
  const auto real = fs::weakly_canonical(fs::absolute(file));
  return real.parent_path() / ('.' + real.filename().string() + ".pending");
}

/// The file, and whether the command has yet to succeed for its content. A
/// marker file keeps that for the next process. Throws `std::system_error` if a
/// file cannot be read or written.
class target {
public:
  explicit target(const watch_request& wanted)
      : wanted_(wanted), marker_(pending_marker_of(wanted.file)),
        is_command_due_(!wanted.command.empty() && fs::exists(marker_)) {}

  void write(const sdk::config& now) {
    if (sdk::read_whole_file(wanted_.file) == now.content)
      return;
    // The marker goes first, because the process can be killed at any point.
    if (!wanted_.command.empty())
      create_marker();
    sdk::replace_file(wanted_.file, now.content);
    conflux::print_notice(wanted_.file + " now has version " + now.version);
    is_command_due_ = !wanted_.command.empty();
  }

  /// Returns the failure, or "".
  std::string notify() {
    auto problem = is_command_due_ ? run_command(wanted_.command) : "";
    // What the command itself does to the file is not a local edit.
    known_stamp_ = current_stamp();
    if (std::exchange(is_command_due_, !problem.empty()) && problem.empty())
      fs::remove(marker_);
    return problem;
  }

  /// Returns true once for each edit or deletion by someone else.
  bool detect_edit(const sdk::config& now) {
    const auto stamp = current_stamp();
    if (std::exchange(known_stamp_, stamp) == stamp)
      return false;
    try {
      return sdk::read_whole_file(wanted_.file) != now.content;
    } catch (const std::system_error&) {
      return true;
    }
  }

private:
  using file_stamp = std::pair<fs::file_time_type, std::uintmax_t>;

  void create_marker() const {
    try {
      sdk::replace_file(marker_, "");
    } catch (const std::system_error& failure) {
      throw std::system_error(failure.code(), "cannot replace " + wanted_.file);
    }
  }

  file_stamp current_stamp() const {
    std::error_code missing;
    return {fs::last_write_time(wanted_.file, missing),
            fs::file_size(wanted_.file, missing)};
  }

  const watch_request& wanted_;
  fs::path marker_;
  bool is_command_due_;
  file_stamp known_stamp_;
};

/// Returns the next signal, or SIGUSR1 if the file must be restored. That is
/// not the default: a program that rewrites its file would be reloaded forever.
int wait_for_change(const watch_request& wanted, const sdk::client& configs,
                    target& file, const sigset_t& signals) {
  constexpr timespec poll_interval{.tv_sec = 1, .tv_nsec = 0};
  for (;;) {
    if (const int signal = sigtimedwait(&signals, nullptr, &poll_interval);
        signal > 0)
      return signal;
    const auto now = configs.get(wanted.name);
    if (!now || !file.detect_edit(*now))
      continue;
    warn(wanted.file + " was changed locally and differs from the config"
         + (wanted.restores ? "" : "; --restore undoes such changes"));
    if (wanted.restores)
      return SIGUSR1;
  }
}

/// Says who asked for what, which the server's denial does not.
std::string denial_details(const watch_request& wanted,
                           const sdk::options& options) {
  const auto user = options.user.empty() ? user_in_token(options.token_source())
                                         : options.user;
  const auto place =
      wanted.is_conflux ? options.tenant + '/' + options.app + '/' + options.env
                        : options.namespace_id + '/' + options.group;
  return " (reading " + place + '/' + wanted.name
         + (user.empty() ? "" : " as user '" + user + "'") + ')';
}

std::unique_ptr<sdk::client> open_client(const watch_request& wanted) {
  const auto options = options_of(wanted);
  try {
    return std::make_unique<sdk::client>(options);
  } catch (const sdk::error& failure) {
    if (failure.why() != sdk::error::cause::refused)
      throw;
    refuse(failure.what() + denial_details(wanted, options),
           errc::permission_denied);
  }
}

void copy_once(const watch_request& wanted, const sdk::client& configs) {
  const auto now = configs.get(wanted.name);
  if (!now)
    refuse("the config " + wanted.name + " does not exist", errc::not_found);
  target to(wanted);
  to.write(*now);
  if (const auto problem = to.notify(); !problem.empty())
    refuse(problem);
}

/// The callback only wakes this thread, so that changes during a slow command
/// are merged.
void keep_copying(const watch_request& wanted, sdk::client& configs,
                  const sigset_t& signals) {
  constexpr std::time_t longest_wait_s = 60;
  configs.on_change(wanted.name, [&wanted](const auto& now) {
    if (!now)
      warn("the config " + wanted.name + " does not exist, so " + wanted.file
           + " stays as it is");
    ::kill(::getpid(), SIGUSR1);
  });
  target to(wanted);
  bool has_written = false;
  std::time_t retry_s = 0;
  for (int signal = SIGUSR1; signal != SIGTERM && signal != SIGINT;) {
    std::string problem;
    try {
      if (const auto now = configs.get(wanted.name)) {
        to.write(*now);
        has_written = true;
      }
      problem = to.notify();
    } catch (const std::system_error& failure) {
      if (!has_written)
        throw;
      problem = failure.what();
    }
    retry_s = problem.empty()
                  ? 0
                  : std::clamp<std::time_t>(2 * retry_s, 1, longest_wait_s);
    if (retry_s != 0)
      warn(problem + "; trying again in " + std::to_string(retry_s) + " s");
    const timespec wait{.tv_sec = retry_s, .tv_nsec = 0};
    signal = retry_s == 0 ? wait_for_change(wanted, configs, to, signals)
                          : sigtimedwait(&signals, nullptr, &wait);
  }
}

} // namespace watching
} // namespace

result<std::string> watch_config(const watch_request& request) {
  try {
    // The client's thread inherits the mask.
    sigset_t signals;
    sigemptyset(&signals);
    for (const int each : {SIGUSR1, SIGTERM, SIGINT})
      sigaddset(&signals, each);
    if (!request.is_once)
      pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    const auto configs = watching::open_client(request);
    if (request.is_once)
      watching::copy_once(request, *configs);
    else
      watching::keep_copying(request, *configs, signals);
    return std::string();
  } catch (const conflux::stop& ended) {
    return fail(ended.why.code, printable(ended.why.message));
  } catch (const std::runtime_error& problem) {
    return fail(errc::unavailable, printable(problem.what()));
  }
}

} // namespace muster::ctl
