#include "actors/runtime/naming/distro_traces.hpp"

#include "actors/support/trace/propagation.hpp"
#include "actors/support/trace/span.hpp"
#include "muster/peer.pb.h"

namespace muster::runtime {

namespace {

constexpr std::size_t traces_max = 64;

} // namespace

void distro_traces::add(const service_key& service, const std::string& client,
                        const trace_context& trace) {
  if (trace.is_sampled() && trace::is_on() && all_.size() < traces_max)
    all_[{service, client}] = trace;
}

trace_context distro_traces::find(const service_key& service,
                                  const std::string& client) const {
  const auto found = all_.empty() ? all_.end() : all_.find({service, client});
  return found == all_.end() ? trace_context{} : found->second;
}

std::shared_ptr<const std::string> distro_traces::appended_to(
    const std::shared_ptr<const std::string>& message) const {
  if (all_.empty())
    return message;
  pb::DistroTraces out;
  for (const auto& [of, context] : all_) {
    auto& row = *out.add_rows();
    row.mutable_service()->set_space(of.first.space);
    row.mutable_service()->set_group(of.first.group);
    row.mutable_service()->set_service(of.first.service);
    row.set_client_id(of.second);
    row.set_traceparent(trace::format_traceparent(context));
  }
  return std::make_shared<const std::string>(*message
                                             + out.SerializeAsString());
}

void distro_traces::add_from(const std::string& message) {
  pb::DistroTraces in;
  if (!trace::is_on() || !in.ParseFromString(message))
    return;
  for (const auto& row : in.rows())
    if (const auto context = trace::parse_traceparent(row.traceparent())) {
      const auto& of = row.service();
      add({of.space(), of.group(), of.service()}, row.client_id(), *context);
    }
}

} // namespace muster::runtime
