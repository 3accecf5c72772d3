#include "tools/agent/application.hpp"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <utility>

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include "actors/node/version/version.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "tools/agent/agent_api.hpp"
#include "tools/agent/check_runner.hpp"
#include "tools/agent/dns_server.hpp"
#include "tools/agent/tls_settings.hpp"

namespace muster::agent {

namespace {

constexpr milliseconds leave_request_timeout{5'000};
/// Lets the response to a leave request go out.
constexpr milliseconds exit_delay{50};

enum class departure : std::uint8_t { stays, leaves_soon, leaves_now };

void apply_log_settings(const agent_config& config) {
  spdlog::set_level(spdlog::level::from_str(config.log_level));
  for (const auto& sentence : config.unsupported)
    spdlog::warn("{}", sentence);
}

link_settings link_settings_of(const host_state& host,
                               const tls_settings& tls) {
  link_settings out{{}, host.config().servers, tls.stream};
  out.identity.set_node(host.config().node_name);
  out.identity.set_node_id(host.node_id());
  out.identity.set_address(host.address());
  out.identity.set_datacenter(host.config().datacenter);
  out.identity.set_token(host.token(token_names::agent));
  return out;
}

/// Connects the agent's parts, which all run on one thread.
class application {
public:
  application(asio::io_context& loop, std::vector<std::string> arguments,
              std::unique_ptr<host_state> host, tls_settings tls)
      : executor_(loop.get_executor()), arguments_(std::move(arguments)),
        host_(std::move(host)), tls_(std::move(tls)),
        link_(executor_, link_settings_of(*host_, tls_),
              host_->known_cluster()),
        sync_(*host_, link_),
        checks_(host_->catalog(), [this] { host_->commit(); }),
        api_(*host_, link_, sync_, controls()),
        http_(executor_,
              [this](http_request& request) { return api_.handle(request); }),
        dns_(executor_, *host_, link_) {}

  result<void> start(asio::signal_set& signals) {
    const auto& config = host_->config();
    for (const auto& address : config.http)
      MUSTER_TRY(http_.listen(address, config.socket_mode, nullptr));
    for (const auto& address : config.https)
      MUSTER_TRY(http_.listen(address, config.socket_mode, tls_.listener));
    for (const auto& address : config.dns)
      MUSTER_TRY(dns_.listen(address));
    pid_file_ = config.pid_file;
    if (!pid_file_.empty() && !(std::ofstream(pid_file_) << ::getpid()))
      return fail(errc::failed_precondition, "cannot write " + pid_file_);
    link_.on_ack = [this] {
      host_->remember_cluster(*link_.cluster());
      link_.cannot_save = host_->has_save_failed();
      sync_.wake();
    };
    spawn_vital(executor_, host_->keep_saving());
    spawn_vital(executor_, link_.run());
    spawn_vital(executor_, synchronize());
    spawn_vital(executor_, checks_.run());
    spawn_vital(executor_, handle_signals(signals));
    spdlog::info("the agent {} runs the node {} at {}, with {} services",
                 build_text(), v1::quote(config.node_name), host_->address(),
                 host_->catalog().node().services.size());
    return {};
  }

private:
  process_controls controls() {
    return {.reload = [this] { return reload(); },
            .leave =
                [this] { spawn_vital(executor_, stop(departure::leaves_now)); },
            .reconnect = [this] { reconnect(); },
            .wake_checks = [this] { checks_.wake(); },
            .member_tls = [this] { return tls_.forwarding; }};
  }

  /// The catalog may still list the host's services as passing, for example as
  /// a bridge's copies. Their initial status must not replace that.
  awaitable<void> synchronize() {
    co_await checks_.wait_for_first_results();
    co_await sync_.run();
  }

  void reconnect() { link_.reconfigure(link_settings_of(*host_, tls_)); }

  result<void> reload() {
    auto done = try_reload();
    if (done)
      spdlog::info("reloaded the configuration");
    else
      spdlog::error("cannot reload, so the previous configuration stays: {}",
                    done.error().message);
    return done;
  }

  result<void> try_reload() {
    auto config = load_config(arguments_);
    MUSTER_TRY(config);
    auto tls = load_tls(*config);
    MUSTER_TRY(tls);
    MUSTER_TRY(host_->reload(std::move(*config)));
    apply_log_settings(host_->config());
    // The listeners keep the object that they were started with.
    if (tls_.listener && tls->listener)
      tls_.listener->renew(*tls->listener);
    tls->listener = tls_.listener;
    tls_ = std::move(*tls);
    reconnect();
    checks_.wake();
    return {};
  }

  awaitable<void> handle_signals(asio::signal_set& signals) {
    for (;;) {
      const auto [problem, number] = co_await signals.async_wait(with_errors);
      if (number == SIGHUP) {
        std::ignore = reload();
        continue;
      }
      const auto& config = host_->config();
      const bool leaves = number == SIGTERM ? config.leaves_on_terminate
                                            : config.leaves_on_interrupt;
      co_await stop(leaves ? departure::leaves_soon : departure::stays);
    }
  }

  awaitable<void> stop(departure wanted) {
    if (std::exchange(is_stopping_, true))
      co_return;
    spdlog::info(wanted == departure::stays ? "stopping"
                                            : "leaving the cluster");
    checks_.stop();
    co_await sync_.stop();
    if (wanted != departure::stays)
      co_await link_.announce_leave();
    if (const auto member = link_.current();
        member && wanted == departure::leaves_now) {
      wire::LeaveRequest request;
      *request.mutable_identity() = link_.identity();
      const auto done = co_await member->channel->call(
          "Leave", request.SerializeAsString(), leave_request_timeout, {});
      if (!done)
        spdlog::warn("cannot leave at once: {}", done.error().message);
    }
    std::ignore = co_await host_->flush();
    co_await pause_for(exit_delay);
    http_.close_sockets();
    std::error_code ignored;
    std::filesystem::remove(pid_file_, ignored);
    // gRPC's threads are still running, and nothing is left to release.
    std::_Exit(EXIT_SUCCESS);
  }

  asio::any_io_executor executor_;
  const std::vector<std::string> arguments_;
  const std::unique_ptr<host_state> host_;
  tls_settings tls_;
  cluster_link link_;
  catalog_sync sync_;
  check_runner checks_;
  agent_api api_;
  http_server http_;
  dns_server dns_;
  std::string pid_file_;
  bool is_stopping_ = false;
};

result<void> serve(const std::vector<std::string>& arguments) {
  asio::io_context loop(1);
  // From here on, an early reload or stop is not lost.
  asio::signal_set signals(loop, SIGHUP, SIGINT, SIGTERM);
  auto config = load_config(arguments);
  MUSTER_TRY(config);
  apply_log_settings(*config);
  auto tls = load_tls(*config);
  MUSTER_TRY(tls);
  auto host = host_state::open(std::move(*config));
  MUSTER_TRY(host);
  application agent(loop, arguments, std::move(*host), std::move(*tls));
  MUSTER_TRY(agent.start(signals));
  loop.run();
  return {};
}

} // namespace

int run(const std::vector<std::string>& arguments) {
  std::ignore = std::signal(SIGPIPE, SIG_IGN);
  spdlog::set_default_logger(spdlog::stderr_logger_mt("agent"));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v",
                      spdlog::pattern_time_type::utc);
  const auto done = serve(arguments);
  if (!done)
    std::ignore = std::fputs(
        ("musterctl agent: " + done.error().message + '\n').c_str(), stderr);
  return done ? EXIT_SUCCESS : EXIT_FAILURE;
}

} // namespace muster::agent
