#include "actors/node/tracing.hpp"

#include <array>
#include <climits>
#include <utility>

#include <unistd.h>

#include <prometheus/metric_family.h>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/members.hpp"
#include "actors/node/version/version.hpp"
#include "protocols/otlp/exporter.hpp"

namespace muster {

namespace {

using prometheus::ClientMetric;

class tracing final : public prometheus::Collectable {
public:
  tracing(const otlp::configuration& how, std::unique_ptr<otlp::transport> by)
      : exporter_(std::move(by), how.batches, how.resource) {
    trace::install(&exporter_, how.rules);
  }
  ~tracing() override { trace::install(nullptr); }

  std::vector<prometheus::MetricFamily> Collect() const override {
    const auto& now = exporter_.figures();
    return {{"muster_otel_exported_total",
             "Spans that the receiver took",
             prometheus::MetricType::Counter,
             {counter(now.exported)}},
            {"muster_otel_dropped_total",
             "Spans that were lost",
             prometheus::MetricType::Counter,
             {counter(now.queue_full, "queue_full"),
              counter(now.undelivered, "undelivered"),
              counter(now.rejected, "rejected")}}};
  }

private:
  static ClientMetric counter(std::uint64_t value,
                              const char* reason = nullptr) {
    ClientMetric out;
    out.counter.value = static_cast<double>(value);
    if (reason != nullptr)
      out.label.push_back({"reason", reason});
    return out;
  }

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
      warnings.push_back(opened.error().message + "; traces are off");
  }

  std::vector<std::string> warnings;
  std::optional<otlp::configuration> how;
  std::unique_ptr<otlp::transport> by; ///< null: traces are off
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
  spdlog::info("traces go to {} by OTLP over {}{}, sampled at {}",
               how.to.authority(), how.to.is_grpc ? "gRPC" : "HTTP",
               how.to.uses_tls ? " with TLS" : "", how.rules.ratio);
  return std::make_shared<tracing>(how, std::move(ready.by));
}

std::vector<std::string> tracing_warnings(const settings& s) {
  return prepared(s).warnings;
}

} // namespace muster
