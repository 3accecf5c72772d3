#include "actors/node/tracing.hpp"

#include <array>
#include <climits>
#include <utility>

#include <unistd.h>

#include <spdlog/spdlog.h>

#include "actors/core/cluster/members.hpp"
#include "actors/node/version/version.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/outbound/otlp/exporter.hpp"
#include "protocols/outbound/otlp/renewing_transport.hpp"

namespace muster {

namespace {

class tracing final : public prometheus::Collectable {
public:
  tracing(const otlp::configuration& how, std::unique_ptr<otlp::transport> by)
      : exporter_(std::move(by), how.batches, how.resource) {
    trace::install(&exporter_, how.rules);
  }
  ~tracing() override { trace::install(nullptr); }

  std::vector<prometheus::MetricFamily> Collect() const override {
    const auto& now = exporter_.figures();
    common::metric_list out;
    out.counter("muster_otel_exported_total", "Spans accepted by the collector",
                static_cast<double>(now.exported));
    for (const auto& [reason, count] :
         {std::pair{"queue_full", &now.queue_full},
          {"undelivered", &now.undelivered},
          {"rejected", &now.rejected}})
      out.counter("muster_otel_dropped_total", "Spans dropped, by reason",
                  static_cast<double>(*count), {{"reason", reason}});
    return out.take();
  }

private:
  otlp::exporter exporter_;
};

std::string host_name() {
  std::array<char, HOST_NAME_MAX + 1> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

struct prepared {
  explicit prepared(const settings& s)
      : how(otlp::configure(s.otel, warnings)) {
    if (!how)
      return;
    if (auto opened = otlp::open_transport(how->to))
      by = std::move(*opened);
    else
      warnings.push_back(opened.error().message + "; tracing is disabled");
  }

  std::vector<std::string> warnings;
  std::optional<otlp::configuration> how;
  std::unique_ptr<otlp::transport> by; ///< null if tracing is off
};

} // namespace

std::shared_ptr<prometheus::Collectable>
start_tracing(const settings& s, const std::string& host) {
  prepared ready(s);
  for (const auto& each : ready.warnings)
    spdlog::warn("{}", each);
  if (!ready.by)
    return nullptr;
  auto& how = *ready.how;
  how.resource.insert({{"service.name", "muster"},
                       {"service.version", std::string(version())},
                       {"service.instance.id",
                        cluster::address_text(host.empty() ? host_name() : host,
                                              s.server.port)},
                       {"host.name", host_name()}});
  spdlog::info("exporting traces to {} with OTLP over {}{}, sampling ratio {}",
               how.to.authority(), how.to.is_grpc ? "gRPC" : "HTTP",
               how.to.uses_tls ? " with TLS" : "", how.rules.ratio);
  return std::make_shared<tracing>(
      how, otlp::renewing(std::move(ready.by), how.to, s.otel));
}

std::vector<std::string> tracing_warnings(const settings& s) {
  return prepared(s).warnings;
}

} // namespace muster
