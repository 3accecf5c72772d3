#include "actors/node/run.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#include <spdlog/spdlog.h>

#include "actors/core/base/redaction.hpp"
#include "actors/core/cluster/damage.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/application.hpp"
#include "actors/node/certificates.hpp"
#include "actors/node/credentials.hpp"
#include "actors/node/database/seed_directory.hpp"
#include "actors/node/debug/settings_report.hpp"
#include "actors/node/host_check.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/join/join_setup.hpp"
#include "actors/node/limits.hpp"
#include "actors/node/oidc.hpp"
#include "actors/node/recovery/commands.hpp"
#include "actors/node/reload.hpp"
#include "actors/node/resources.hpp"
#include "actors/node/security/anonymous_access.hpp"
#include "actors/node/security/exposure.hpp"
#include "actors/node/settings/joining.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/node/settings/member_list.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/node/startup_signals.hpp"
#include "actors/node/tracing.hpp"
#include "actors/support/external/remote_system.hpp"

namespace muster {

namespace {

/// Signals are taken by `next_signal` on the main thread; every other thread
/// inherits the mask. A peer that closes must not end the process.
sigset_t block_signals() {
  sigset_t ours;
  sigemptyset(&ours);
  for (const int each : {SIGTERM, SIGINT, SIGHUP})
    sigaddset(&ours, each);
  pthread_sigmask(SIG_BLOCK, &ours, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  return ours;
}

/// How often files of certificates, secrets and limits are looked at.
constexpr timespec look_every{5, 0};
/// With the default drain timeout, this ends before systemd's unit gives up.
constexpr std::chrono::seconds storage_shutdown_max{45};

/// Waits for one of them, and calls `meanwhile` now and then.
siginfo_t next_signal(const sigset_t& of,
                      const std::function<void()>& meanwhile) {
  siginfo_t out{};
  // Other signals restart the wait, such as those of a debug recording. They
  // must not postpone the work forever.
  while (sigtimedwait(&of, &out, &look_every) < 0)
    meanwhile();
  return out;
}

/// A terminal that is closed sends SIGHUP, too, to end what was started there;
/// unless that was started to outlive it (nohup).
class terminal {
public:
  terminal() {
    struct sigaction now {};
    sigaction(SIGHUP, nullptr, &now);
    ends_us_ = now.sa_handler != SIG_IGN && is_there();
  }
  /// The system says so itself, and shells pass it on to what they started.
  /// Anybody else wants a reload, though the terminal may be long gone.
  bool ends_us(const siginfo_t& hangup) const {
    const bool of_terminal = hangup.si_code == SI_KERNEL
                             || hangup.si_pid == shell_
                             || hangup.si_pid == ::getsid(0);
    return ends_us_ && of_terminal && !is_there();
  }

private:
  static bool is_there() {
    const int fd = ::open("/dev/tty", O_RDONLY | O_NOCTTY | O_CLOEXEC);
    if (fd >= 0)
      ::close(fd);
    return fd >= 0;
  }

  bool ends_us_ = false;
  pid_t shell_ = ::getppid();
};

using settings_reader = std::function<result<loaded_settings>()>;

/// Code of the process that cannot start: errors in the settings have their own.
int exit_code(const error& why) {
  return why.code == errc::invalid_argument ? settings_exit_code : EXIT_FAILURE;
}

int print_error(const error& why) {
  std::fprintf(stderr, "%s\n", redact_credentials(why.message).c_str());
  return exit_code(why);
}

int cannot_start(const error& why) {
  std::istringstream lines(redact_credentials(why.message));
  for (std::string line; std::getline(lines, line);)
    spdlog::critical("cannot start: {}", line);
  if (why.code == errc::data_loss)
    spdlog::critical("the data is damaged: {}", cluster::damage_remedy);
  logging::flush();
  return exit_code(why);
}

int serve(loaded_settings loaded, const settings_reader& read_again,
          storage::environment_factory environment) {
  const terminal started_at;
  const auto signals = block_signals();
  const auto& s = loaded.values;
  if (const auto started = logging::start(s.log); !started) {
    std::fprintf(stderr, "log.file: %s\n", started.error().message.c_str());
    return settings_exit_code;
  }
  for (const auto& w : loaded.warnings)
    spdlog::warn("{}", w);
  fit_resources(loaded);
  debug::publish_settings(loaded);
  auto early_exit = exit_if_stopped_during_startup();
  if (const auto fine = check_on_host(s); !fine)
    return cannot_start(fine.error());
  file_watch secrets(secret_files());
  auto app = application::start(s, std::move(environment));
  early_exit = {};
  if (!app)
    return cannot_start(app.error());
  file_watch certificates(certificate_files(s, (*app)->uses_tls()));
  external_failure_log failure_log;
  const auto look = [&] {
    if (certificates.changed())
      renew_certificates(**app, loaded.values);
    if (secrets.changed())
      renew_credentials(loaded, read_again());
    external::poll_files();
    failure_log.update();
    (*app)->log_certificate_expiry();
    (*app)->limit_rules().reload_if_changed();
  };
  auto signal = next_signal(signals, look);
  while (signal.si_signo == SIGHUP && !started_at.ends_us(signal)) {
    reload(**app, loaded, read_again());
    debug::publish_settings(loaded);
    certificates =
        file_watch(certificate_files(loaded.values, (*app)->uses_tls()));
    signal = next_signal(signals, look);
  }
  spdlog::info("signal {}: stopping", signal.si_signo);
  (*app)->leave();
  const auto watchdog = exit_if_shutdown_exceeds(
      std::chrono::ceil<std::chrono::seconds>(s.server.drain_timeout)
      + storage_shutdown_max);
  (*app)->stop();
  spdlog::info("stopped");
  const bool has_failed = (*app)->failed();
  app->reset();
  logging::flush();
  return has_failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

void print_exposure(const settings& s) {
  const auto members = configured_members(s);
  const bool is_member = (members && members->has_value())
                         || asks_address_server(s) || joins_by_itself(s);
  const auto report = report_exposure(s, node_tables_of(s), is_member);
  std::printf("exposure  security.mode=%s\n", report.mode.c_str());
  for (const auto& each : report.apis)
    std::printf("  %s\n", describe_exposure(each).c_str());
  for (const auto& each : report.warnings)
    std::printf("  warning: %s\n", each.c_str());
}

int check(const loaded_settings& loaded) {
  for (const auto& w : loaded.warnings)
    std::printf("%s\n", w.c_str());
  for (const auto& w : tracing_warnings(loaded.values))
    std::printf("%s\n", w.c_str());
  std::vector<std::string> notes;
  const auto on_host = check_on_host(loaded.values, &notes);
  for (const auto& note : notes)
    std::printf("%s\n", note.c_str());
  if (!on_host)
    return print_error(on_host.error());
  if (const auto fine = accounts_of(loaded.values); !fine)
    return print_error(fine.error());
  if (const auto fine = oidc_of(loaded.values); !fine)
    return print_error(fine.error());
  if (const auto fine = check_modules(loaded.values); !fine)
    return print_error(fine.error());
  const auto print = [](const std::string& text) { std::puts(text.c_str()); };
  if (const auto fine = read_seed_directory(loaded.values, print); !fine)
    return print_error(fine.error());
  std::printf("%s", loaded.text.c_str());
  print_exposure(loaded.values);
  return EXIT_SUCCESS;
}

int print_outcome(const result<std::string>& outcome) {
  if (!outcome)
    return print_error(outcome.error());
  std::printf("%s", outcome->c_str());
  return std::fflush(stdout) == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

} // namespace

int run(int argc, char** argv, storage::environment_factory environment) {
  handle_signals_as_init();
  const settings_reader read = [argc, argv] {
    return load_settings(argc, argv, read_environment(environ));
  };
  auto loaded = read();
  if (!loaded) {
    std::fprintf(stderr, "%s\n", loaded.error().message.c_str());
    return settings_exit_code;
  }
  switch (loaded->mode) {
    case start_mode::print:
      std::printf("%s", loaded->text.c_str());
      return EXIT_SUCCESS;
    case start_mode::list_interfaces:
      std::printf("%s%s", loaded->text.c_str(), list_requests().c_str());
      return EXIT_SUCCESS;
    case start_mode::list_permissions:
      std::printf("%s", list_permissions().c_str());
      return EXIT_SUCCESS;
    case start_mode::check_config:
      return check(*loaded);
    case start_mode::recovery_report:
      return print_outcome(recovery::report(loaded->values, loaded->recovery_sources));
    case start_mode::force_new_cluster:
      return print_outcome(
          recovery::force_new_cluster(loaded->values, loaded->text, loaded->recovery_sources));
    case start_mode::reset_password:
      return print_outcome(
          recovery::reset_password(loaded->values, loaded->text));
    case start_mode::create_join_token:
      return print_outcome(
          create_temporary_token(loaded->values, loaded->text));
    case start_mode::serve:
      return serve(std::move(*loaded), read, std::move(environment));
  }
  return EXIT_FAILURE;
}

} // namespace muster
