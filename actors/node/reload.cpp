#include "actors/node/reload.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include <spdlog/spdlog.h>

#include "actors/core/base/join.hpp"
#include "actors/node/credentials.hpp"
#include "actors/node/limits.hpp"
#include "actors/node/settings/logging.hpp"

namespace muster {

namespace {

constexpr std::string_view peers_tls = "muster.cluster.tls.";
constexpr std::string_view clients_tls = "muster.tls.";
constexpr std::string_view sdk_port_tls = "muster.remote.server.rpc.tls.";
/// This cannot be reloaded, because listeners read it at startup.
constexpr std::string_view plain_too = ".compatibility";
constexpr std::array<std::string_view, 13> changeable{
    "muster.cluster.leader-zone", "muster.cluster.replicas",
    "muster.locality-weight",     "muster.log.level",
    "muster.log.format",          "muster.log.file",
    "muster.log.file-size",       "muster.log.file-count",
    "muster.log.console",         "muster.log.journal",
    "muster.logs.file.enabled",   "muster.server.shutdown.drain-timeout",
    "muster.cluster.leaders"};

std::string on_one_line(std::string text) {
  for (std::size_t at = 0; (at = text.find('\n', at)) != std::string::npos;)
    text.replace(at, 1, "; ");
  return text;
}

void refuse(const loaded_settings& running, const std::string& why) {
  // An operator who rotated the log file still expects a new one.
  (void)logging::reopen(running.values.log);
  spdlog::error("reload failed; keeping the current settings: {}",
                on_one_line(why));
}

std::string report(const settings_difference& what, const settings& now,
                   bool uses_peer_tls, bool level_changed) {
  std::string out = "reloaded settings and reopened log files";
  if (uses_peer_tls && now.cluster.has_tls())
    out += ", reloaded cluster certificates";
  if (now.tls.is_on() || now.tls_of_sdk().is_on())
    out += ", reloaded certificates of the client ports";
  if (!what.taken.empty())
    out += "; changed: " + join(what.taken, ", ");
  if (level_changed)
    out += "; log level: " + now.log.level;
  return out;
}

/// Switches to the new certificate paths.
void take_certificates(settings& running, const settings& fresh) {
  if (running.tls.is_on() == fresh.tls.is_on()
      && running.tls_of_sdk().is_on() == fresh.tls_of_sdk().is_on()) {
    running.tls = fresh.tls;
    running.sdk_tls = fresh.sdk_tls;
  }
  auto& peers = running.cluster;
  if (peers.has_tls() != fresh.cluster.has_tls())
    return;
  peers.tls_ca = fresh.cluster.tls_ca;
  peers.tls_certificate = fresh.cluster.tls_certificate;
  peers.tls_key = fresh.cluster.tls_key;
}

} // namespace

settings_difference difference(const loaded_settings& running,
                               const loaded_settings& fresh) {
  std::set<std::string> changed;
  for (const auto* all : {&running.given, &fresh.given})
    for (const auto& [name, _] : *all) {
      const auto was = running.given.find(name);
      const auto is = fresh.given.find(name);
      if (was == running.given.end() || is == fresh.given.end()
          || was->second != is->second)
        changed.insert(name);
    }
  const auto& before = running.values;
  const auto& now = fresh.values;
  const bool same_peers = before.cluster.has_tls() == now.cluster.has_tls();
  const bool same_clients =
      before.tls.is_on() == now.tls.is_on()
      && before.tls_of_sdk().is_on() == now.tls_of_sdk().is_on();
  settings_difference out;
  for (const auto& name : changed) {
    const bool live =
        name.starts_with(peers_tls) ? same_peers
        : name.starts_with(clients_tls) || name.starts_with(sdk_port_tls)
            ? same_clients && !name.ends_with(plain_too)
            : std::ranges::find(changeable, name) != changeable.end();
    (live ? out.taken : out.waiting).push_back(name);
  }
  return out;
}

void renew_certificates(application& app, const settings& running) {
  const auto commit = app.prepare_renewal(running);
  if (!commit)
    return spdlog::error("the certificate files changed but cannot be used; "
                         "keeping the previous certificates: {}",
                         commit.error().message);
  (*commit)();
  spdlog::info("reloaded the changed certificate files");
}

void renew_credentials(loaded_settings& running,
                       const result<loaded_settings>& fresh) {
  if (!fresh)
    return spdlog::error(
        "the file of a secret changed, but the settings cannot "
        "be read; keeping the previous credentials: {}",
        on_one_line(fresh.error().message));
  if (const auto taken = take_credentials(running, *fresh); !taken.empty())
    spdlog::info("reloaded the credentials in {}", join(taken, ", "));
  else if (const auto changes = difference(running, *fresh);
           !changes.waiting.empty())
    spdlog::warn("these changed settings take effect only after a restart: {}",
                 join(changes.waiting, ", "));
}

void reload(application& app, loaded_settings& running,
            const result<loaded_settings>& fresh) {
  if (!fresh)
    return refuse(running, fresh.error().message);
  // Otherwise a typing error would reset a setting to its default, and could
  // remove replicas. A value that the node started with blocks no reload.
  for (const auto& each : fresh->ignored_values)
    if (std::ranges::count(running.ignored_values, each) == 0)
      return refuse(running, each);
  const auto commit = app.prepare_renewal(fresh->values);
  if (!commit)
    return refuse(running, commit.error().message);
  auto log = fresh->values.log;
  log.directory = running.values.log.directory; // the access log stays there
  if (const auto done = logging::reopen(log); !done)
    return refuse(running, "log.file: " + done.error().message);
  (*commit)();
  app.limit_rules().read();
  app.read_keys_again();
  app.take_placement(fresh->values);
  const auto credentials = take_credentials(running, *fresh);
  auto changes = difference(running, *fresh);
  changes.taken.insert(changes.taken.end(), credentials.begin(),
                       credentials.end());
  const bool level_changed = logging::level() != log.level;
  const auto told =
      report(changes, fresh->values, app.uses_tls(), level_changed);
  // Log the report once, under whichever of the two levels shows it.
  const bool shown = spdlog::should_log(spdlog::level::info);
  if (shown)
    spdlog::info("{}", told);
  for (const auto& each : fresh->warnings)
    if (std::ranges::find(running.warnings, each) == running.warnings.end())
      spdlog::warn("{}", each);
  if (!changes.waiting.empty())
    spdlog::warn("these changed settings take effect only after a restart: {}",
                 join(changes.waiting, ", "));
  (void)logging::set_level(log.level);
  if (!shown)
    spdlog::info("{}", told);
  running.warnings = fresh->warnings;
  running.ignored_values = fresh->ignored_values;
  running.values.log = log;
  take_certificates(running.values, fresh->values);
  for (const auto& name : changes.taken)
    if (const auto now = fresh->given.find(name); now != fresh->given.end())
      running.given.insert_or_assign(name, now->second);
    else
      running.given.erase(name);
}

} // namespace muster
