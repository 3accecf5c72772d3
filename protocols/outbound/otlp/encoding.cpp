#include "protocols/outbound/otlp/encoding.hpp"

#include "muster/otlp.pb.h"

namespace muster::otlp {

namespace {

constexpr std::uint32_t error_status = 2;

std::uint64_t unix_ns(std::chrono::system_clock::time_point at) {
  return static_cast<std::uint64_t>(
      std::chrono::nanoseconds(at.time_since_epoch()).count());
}

void put(const char* key, const trace::span_record::value& value,
         pb::otlp::Attribute& out) {
  out.set_key(key);
  if (const auto* text = std::get_if<std::string>(&value))
    out.mutable_value()->set_text(*text);
  else
    out.mutable_value()->set_number(
        static_cast<std::int64_t>(std::get<std::uint64_t>(value)));
}

void put(const trace::span_record& in, pb::otlp::Span& out) {
  out.set_trace_id(in.own.trace.data(), in.own.trace.size());
  out.set_span_id(in.own.parent.data(), in.own.parent.size());
  if (in.parent != trace_context{}.parent)
    out.set_parent_span_id(in.parent.data(), in.parent.size());
  out.set_name(in.name);
  out.set_kind(static_cast<std::uint32_t>(in.of));
  out.set_start_ns(unix_ns(in.began));
  out.set_end_ns(unix_ns(in.ended));
  for (const auto& [key, value] : in.attributes)
    put(key, value, *out.add_attributes());
  if (in.failed)
    out.mutable_status()->set_code(error_status);
}

} // namespace

std::string encode(const texts& resource, const batch& spans) {
  google::protobuf::Arena arena;
  auto& request =
      *google::protobuf::Arena::CreateMessage<pb::otlp::ExportRequest>(&arena);
  auto& of_resource = *request.mutable_resource_spans();
  for (const auto& [key, value] : resource)
    put(key.c_str(), value, *of_resource.mutable_resource()->add_attributes());
  auto& of_scope = *of_resource.mutable_scope_spans();
  of_scope.mutable_scope()->set_name("muster");
  for (const auto& each : spans)
    put(*each, *of_scope.add_spans());
  return request.SerializeAsString();
}

} // namespace muster::otlp
