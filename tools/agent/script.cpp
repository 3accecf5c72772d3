#include "tools/agent/script.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/posix/stream_descriptor.hpp>

#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::agent {

namespace {

using consul::checks::finding;

/// Starts the command in a process group of its own, writing to `output`.
result<pid_t> start_process(std::vector<std::string> arguments, int output) {
  std::vector<char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (auto& argument : arguments)
    pointers.push_back(argument.data());
  pointers.push_back(nullptr);

  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null",
                                     O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
  // A daemon that the script starts must not keep the agent's ports open.
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t all_signals;
  ::sigfillset(&all_signals);
  ::posix_spawnattr_setsigdefault(&attributes, &all_signals);
  ::posix_spawnattr_setflags(&attributes,
                             POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF);
  pid_t process = 0;
  const int problem = ::posix_spawnp(&process, pointers.front(), &files,
                                     &attributes, pointers.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  if (problem != 0)
    return fail(errc::failed_precondition,
                "cannot run " + arguments.front() + ": "
                    + std::generic_category().message(problem));
  return process;
}

/// Shared with the timer's handler, which can run after the script has ended.
struct running_script {
  asio::posix::stream_descriptor output;
  pid_t process = 0; ///< 0 once it has been reaped
  bool was_killed = false;

  void kill() {
    if (process == 0)
      return;
    was_killed = true;
    ::kill(-process, SIGKILL);
    // A child that has left the group may still hold the pipe.
    boost::system::error_code ignored;
    std::ignore = output.close(ignored);
  }
};

/// Keeps the end of a long output, as Consul does.
awaitable<std::string> read_output(running_script& script,
                                   std::size_t bytes_max) {
  std::string text;
  std::size_t total = 0;
  for (std::array<char, 4'096> buffer{};;) {
    const auto [problem, size] = co_await script.output.async_read_some(
        asio::buffer(buffer), with_errors);
    if (problem)
      break;
    total += size;
    text.append(buffer.data(), size);
    text.erase(0, text.size() - std::min(text.size(), bytes_max));
  }
  if (total > text.size())
    text = "Captured " + std::to_string(text.size()) + " of "
           + std::to_string(total) + " bytes\n...\n" + text;
  co_return text;
}

/// The script has closed its output, so it is almost always about to exit.
awaitable<int> reap(running_script& script) {
  constexpr milliseconds delay_max{500};
  int status = -1;
  for (milliseconds delay{1}; ::waitpid(script.process, &status, WNOHANG) == 0;
       delay = std::min(2 * delay, delay_max))
    co_await pause_for(delay);
  script.process = 0;
  co_return status;
}

} // namespace

awaitable<std::optional<finding>> run_script(const pb::Probe& probe,
                                             std::stop_token stop) {
  namespace checks = consul::checks;
  const auto executor = co_await asio::this_coro::executor;
  std::array<int, 2> pipe_ends{};
  if (::pipe2(pipe_ends.data(), O_CLOEXEC) != 0)
    co_return std::nullopt;
  const auto script = std::make_shared<running_script>(
      asio::posix::stream_descriptor(executor, pipe_ends[0]));
  const auto process = start_process(
      strings_at(consul::v1::parse_object(probe.target()), "Args"),
      pipe_ends[1]);
  ::close(pipe_ends[1]);
  if (!process)
    co_return finding{checks::critical, process.error().message};
  script->process = *process;

  const auto timeout = checks::span_of(probe.timeout_ms());
  asio::steady_timer timer(executor, timeout);
  timer.async_wait([script](boost::system::error_code cancelled) {
    if (!cancelled)
      script->kill();
  });
  const std::stop_callback on_stop(stop, [&script] { script->kill(); });
  auto output =
      co_await read_output(*script, checks::check_output_limit(probe));
  const int status = co_await reap(*script);
  if (stop.stop_requested())
    co_return std::nullopt;
  if (script->was_killed)
    co_return finding{checks::critical,
                      "Timed out (" + consul::v1::duration_text(timeout)
                          + ") running check"
                          + (output.empty() ? "" : "\n\n" + output)};
  const int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  co_return finding{code == 0   ? checks::passing
                    : code == 1 ? checks::warning
                                : checks::critical,
                    std::move(output)};
}

} // namespace muster::agent
