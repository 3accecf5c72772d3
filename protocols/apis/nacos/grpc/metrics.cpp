#include "protocols/apis/nacos/grpc/metrics.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "protocols/base/metrics/metric_list.hpp"

namespace muster::nacos::remote {

namespace {

/// The last one also stands for failures that have none of these.
constexpr std::array codes{
    code::ok,         code::wrong_client,  code::no_config, code::unregistered,
    code::no_handler, code::invalid,       code::forbidden, code::not_found,
    code::conflict,   code::unimplemented, code::malformed, code::busy,
    code::patterns,   code::matches,       code::server};

std::size_t column_of(const reply& r) noexcept {
  if (!r.failed)
    return 0;
  return static_cast<std::size_t>(
      std::find(codes.begin() + 1, codes.end() - 1, r.why) - codes.begin());
}

const char* module_of(const message_type* type) noexcept {
  if (type == nullptr || type->needs.of == common::resource::none)
    return "internal";
  if (type->name.starts_with("Lock"))
    return "lock";
  return type->name.starts_with("Config") ? "config" : "naming";
}

} // namespace

call_metrics::call_metrics(std::function<std::size_t()> clients,
                           std::size_t threads)
    : clients_(std::move(clients)), threads_(threads),
      times_((message_types().size() + 1) * codes.size()) {
  // nop
}

void call_metrics::count(const message_type* type, const reply& r,
                         std::chrono::nanoseconds took) noexcept {
  const auto row = type ? static_cast<std::size_t>(type - message_types().data())
                        : message_types().size();
  times_[row * codes.size() + column_of(r)].add(took);
}

std::vector<prometheus::MetricFamily> call_metrics::Collect() const {
  common::metric_list out;
  const auto types = message_types();
  for (std::size_t row = 0; row <= types.size(); ++row) {
    const auto* type = row < types.size() ? &types[row] : nullptr;
    const std::string name(type ? type->name : "other");
    double good = 0, failed = 0;
    for (std::size_t column = 0; column < codes.size(); ++column) {
      const auto times = times_[row * codes.size() + column].read();
      (column == 0 ? good : failed) += times.count;
      // One is always there: dashboards add these to the figures of HTTP.
      if (times.count > 0 || (!type && column == 0))
        out.timer(
            "grpc_server_requests_seconds", "count and duration of unary calls",
            times,
            {{"errorCode", std::to_string(static_cast<int>(codes[column]))},
             {"module", module_of(type)},
             {"requestClass", name},
             {"success", column == 0 ? "true" : "false"},
             {"throwableClass", "None"}});
    }
    for (const auto& [outcome, n] :
         {std::pair{"good", good}, {"failed", failed}})
      out.counter("muster_grpc_requests_total",
                  "unary calls by message type and outcome", n,
                  {{"type", name}, {"outcome", outcome}});
  }
  out.gauge("muster_grpc_clients", "registered gRPC clients",
            static_cast<double>(clients_()));
  out.gauge("muster_grpc_threads", "threads of the SDK port",
            static_cast<double>(threads_));
  return out.take();
}

} // namespace muster::nacos::remote
