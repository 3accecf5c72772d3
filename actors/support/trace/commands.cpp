#include "actors/support/trace/commands.hpp"

#include <chrono>

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include "actors/support/trace/propagation.hpp"
#include "actors/support/trace/span.hpp"
#include "muster/command.pb.h"

namespace muster::trace {

namespace {

const auto process_began = std::chrono::system_clock::now();

} // namespace

std::shared_ptr<const pb::Command>
with_context(std::shared_ptr<const pb::Command> command,
             const trace_context& context) {
  if (!context.is_sampled() || !is_on())
    return command;
  auto copy = std::make_shared<pb::Command>(*command);
  copy->set_traceparent(format_traceparent(context));
  return copy;
}

trace_context context_of(const pb::Command& command) {
  using std::chrono::milliseconds;
  if (command.traceparent().empty()
      || milliseconds(command.time_ms())
             < floor<milliseconds>(process_began.time_since_epoch()))
    return {};
  return parse_traceparent(command.traceparent()).value_or(trace_context{});
}

trace_context context_of_entry(std::string_view payload) {
  using wire = google::protobuf::internal::WireFormatLite;
  google::protobuf::io::CodedInputStream in(
      reinterpret_cast<const std::uint8_t*>(payload.data()),
      static_cast<int>(payload.size()));
  // Fields are written in the order of their numbers.
  for (auto tag = in.ReadTag(); tag != 0; tag = in.ReadTag()) {
    const auto field = wire::GetTagFieldNumber(tag);
    if (field > pb::Command::kTraceparentFieldNumber
        || !wire::SkipField(&in, tag))
      break;
    if (field < pb::Command::kTraceparentFieldNumber)
      continue;
    pb::Command head;
    if (head.ParseFromArray(payload.data(), in.CurrentPosition()))
      return context_of(head);
  }
  return {};
}

} // namespace muster::trace
