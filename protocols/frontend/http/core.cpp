#include "protocols/frontend/http/core.hpp"

#include <string>
#include <utility>

#include <prometheus/metric_family.h>

namespace muster::http {

namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

MetricFamily gauge(std::string name, std::string help, std::size_t value) {
  ClientMetric m;
  m.gauge.value = static_cast<double>(value);
  return {std::move(name), std::move(help), MetricType::Gauge, {std::move(m)}};
}

/// Adds the label that tells this listener's figures from others'.
std::vector<MetricFamily> labelled(std::vector<MetricFamily> all,
                                   const std::string& listener) {
  if (!listener.empty())
    for (auto& family : all)
      for (auto& one : family.metric)
        one.label.push_back({"listener", listener});
  return all;
}

} // namespace

server_core::server_core(server_settings s, api::node& n, common::io_pool& p,
                         std::span<const common::product> products)
    : settings(std::move(s)), node(n), pool(p),
      dispatcher(products, {settings.auth, node, settings.authn},
                 settings.compat_switches, node, settings.traffic, settings.mounted),
      metrics(std::make_shared<common::request_metrics>(
          dispatcher.labels(), p.size(), settings.label)),
      guests(std::make_shared<net::admission>(
          settings.limits.connections_max,
          settings.limits.connections_per_ip_max,
          [limits = settings.traffic](const std::string& address) {
            return limits && limits->lets_exceed(address);
          })),
      body_bytes(settings.limits.body_bytes_total_max),
      body_shares(body_bytes, settings.limits.body_bytes_max),
      counts(p.size()) {
  // nop
}

std::vector<MetricFamily> server_core::Collect() const {
  MetricFamily refused{"muster_http_refused_total",
                       "Requests and connections refused by a limit or rule",
                       MetricType::Counter,
                       {}};
  const auto add = [&](std::string reason, std::uint64_t n) {
    ClientMetric m;
    m.label = {{"reason", std::move(reason)}};
    m.counter.value = static_cast<double>(n);
    refused.metric.push_back(std::move(m));
  };
  add("connections", connections_refused_.load(std::memory_order_relaxed));
  for (std::size_t i = 0; i < refused_.size(); ++i)
    add(std::to_string(common::status_of(static_cast<common::refusal_kind>(i))),
        refused_[i].load(std::memory_order_relaxed));
  return labelled(
      {
          gauge("muster_http_connections", "Open connections",
                guests->in_use()),
          gauge("muster_http_requests_in_work", "Requests in progress",
                in_work() + queued()),
          gauge("muster_http_requests_held", "Long polls currently waiting",
                held()),
          gauge("muster_http_body_bytes", "Bytes of request bodies in memory",
                body_bytes.in_use()),
          std::move(refused),
      },
      settings.label);
}

std::size_t server_core::in_work() const noexcept {
  std::size_t n = 0;
  for (const auto& c : counts)
    n += c.in_work.load(std::memory_order_relaxed);
  return n;
}

std::size_t server_core::queued() const noexcept {
  std::size_t n = 0;
  for (const auto& c : counts)
    n += c.queued.load(std::memory_order_relaxed);
  return n;
}

std::size_t server_core::held() const noexcept {
  std::size_t n = 0;
  for (const auto& c : counts)
    n += c.held.load(std::memory_order_relaxed);
  return n;
}

} // namespace muster::http
