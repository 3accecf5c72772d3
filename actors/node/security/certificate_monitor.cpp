#include "actors/node/security/certificate_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/base/utc_text.hpp"
#include "protocols/base/metrics/metric_list.hpp"

namespace muster {

namespace {

constexpr const char* node_certificate_remedy =
    "Move the old certificate and key out of the CA's folder, run 'musterctl "
    "tls init --dir FOLDER --node HOST', and replace the files";
constexpr const char* cluster_ca_remedy =
    "Add a new CA to this file on all nodes, replace their certificates "
    "('musterctl tls init' with a new --dir), then remove the old CA";
constexpr const char* server_certificate_remedy =
    "Replace the file with a renewed certificate";
constexpr const char* client_ca_remedy =
    "Replace that CA certificate in the file, or remove it if no client needs "
    "it";

std::string expiry_date(wall_time until) {
  return rfc3339_seconds(to_unix_ms(std::max(until, wall_time{})));
}

} // namespace

certificate_monitor::certificate_monitor(std::string node, const clock& time)
    : node_(std::move(node)), time_(time) {}

void certificate_monitor::track(const std::string& use, SSL_CTX& context,
                                const std::string& certificate_file,
                                const std::string& ca_file) {
  const std::scoped_lock lock(mutex_);
  const auto set = [this](const std::string& label, const std::string& file,
                          const std::vector<tls::validity>& all,
                          const char* remedy) {
    by_label_.erase(label);
    if (!all.empty())
      by_label_.emplace(
          label, tracked{file, std::ranges::min(all, {}, &tls::validity::until),
                         remedy});
  };
  const bool is_cluster = use == "cluster";
  set(use, certificate_file, tls::own_validities(context),
      is_cluster ? node_certificate_remedy : server_certificate_remedy);
  set(use + "_ca", ca_file, tls::trusted_validities(context),
      is_cluster ? cluster_ca_remedy : client_ca_remedy);
}

std::vector<common::warning> certificate_monitor::warnings() const {
  const auto now = time_.wall();
  std::vector<common::warning> out;
  std::set<std::string> files; // Several ports may use one file.
  const std::scoped_lock lock(mutex_);
  for (const auto& [label, one] : by_label_) {
    const auto state = tls::expiry_state_of(one.period, now);
    if (state == tls::expiry_state::valid || !files.insert(one.file).second)
      continue;
    const bool is_expired = state == tls::expiry_state::expired;
    out.push_back({is_expired ? "certificate_expired" : "certificate_expiring",
                   "a certificate in " + one.file + " on " + node_
                       + (is_expired ? " expired at " : " expires at ")
                       + expiry_date(one.period.until)
                       + "; new TLS connections cannot use it after that time. "
                       + one.remedy
                       + ". The node reloads changed files without a restart"});
  }
  return out;
}

void certificate_monitor::log_warnings() {
  std::vector<std::string> messages;
  for (auto& each : warnings())
    messages.push_back(std::move(each.message));
  const auto now = time_.steady();
  {
    const std::scoped_lock lock(mutex_);
    if (messages == logged_ && now - logged_at_ < std::chrono::days{1})
      return;
    logged_ = messages;
    logged_at_ = now;
  }
  for (const auto& each : messages)
    spdlog::warn("{}", each);
}

std::vector<prometheus::MetricFamily> certificate_monitor::Collect() const {
  common::metric_list out;
  const std::scoped_lock lock(mutex_);
  for (const auto& [label, one] : by_label_)
    out.gauge("muster_certificate_expiry_timestamp_seconds",
              "When the first certificate of a loaded file expires, in seconds "
              "since 1970",
              std::chrono::duration<double>(one.period.until.time_since_epoch())
                  .count(),
              {{"certificate", label}});
  return out.take();
}

} // namespace muster
