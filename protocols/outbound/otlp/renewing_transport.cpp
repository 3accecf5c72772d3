#include "protocols/outbound/otlp/renewing_transport.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/support/external/remote_system.hpp"

namespace muster::otlp {

namespace {

constexpr const char* header_settings[] = {"otel.exporter.otlp.headers",
                                           "otel.exporter.otlp.traces.headers"};

external::description describe_collector(texts& settings) {
  external::description out{.title = "the trace collector",
                            .bound_to = {"otel.exporter.otlp.endpoint",
                                         "otel.exporter.otlp.traces.endpoint"}};
  for (const auto* const name : header_settings)
    out.credentials[name] = settings[name];
  return out;
}

class renewing_transport final : public transport {
public:
  renewing_transport(std::unique_ptr<transport> first, const receiver& to,
                     texts settings)
      : current_(std::move(first)), settings_(std::move(settings)),
        collector_(describe_collector(settings_)) {
    collector_.watch_files({to.ca, to.certificate, to.key});
  }

  delivery send(const std::string& request, milliseconds at_most,
                const std::stop_token& stop) override {
    if (const auto revision = collector_.revision();
        std::exchange(revision_, revision) != revision)
      reopen();
    auto done = current_->send(request, at_most, stop);
    if (done.outcome == delivery::verdict::taken)
      collector_.succeeded();
    else
      collector_.failed(done.text);
    return done;
  }

private:
  void reopen() {
    for (const auto* const name : header_settings)
      settings_[name] = collector_.credential(name);
    std::vector<std::string> warnings;
    const auto fresh = configure(settings_, warnings);
    for (const auto& warning : warnings)
      spdlog::warn("{}", warning);
    if (!fresh)
      return;
    if (auto opened = open_transport(fresh->to))
      current_ = std::move(*opened);
    else
      spdlog::error("keeping the previous credentials for the collector: {}",
                    opened.error().message);
  }

  std::unique_ptr<transport> current_;
  texts settings_;
  external::remote_system collector_;
  std::uint64_t revision_ = 0;
};

} // namespace

std::unique_ptr<transport> renewing(std::unique_ptr<transport> first,
                                    const receiver& to, texts settings) {
  return std::make_unique<renewing_transport>(std::move(first), to,
                                              std::move(settings));
}

} // namespace muster::otlp
