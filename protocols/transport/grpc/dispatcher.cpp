#include "protocols/transport/grpc/dispatcher.hpp"

#include <optional>
#include <string_view>
#include <utility>

#include "protocols/transport/grpc/framing.hpp"
#include "protocols/transport/grpc/stream_exchange.hpp"
#include "protocols/transport/grpc/unary_exchange.hpp"

namespace muster::rpc {

namespace {

/// What counts of a request's head.
struct request_line {
  std::string_view method, path, type, timeout, coding;
};

request_line read(const http2::field_list& head) {
  request_line out;
  const std::pair<std::string_view, std::string_view*> wanted[] = {
      {":method", &out.method},
      {":path", &out.path},
      {"content-type", &out.type},
      {"grpc-timeout", &out.timeout},
      {"grpc-encoding", &out.coding}};
  head.each([&](const http2::field& one) {
    for (const auto& [name, value] : wanted)
      if (one.name == name)
        *value = one.value;
    return true;
  });
  return out;
}

/// "application/grpc", perhaps with "+proto" or parameters; not "grpc-web".
bool is_grpc(std::string_view type) {
  constexpr std::string_view own = "application/grpc";
  if (!type.starts_with(own))
    return false;
  type.remove_prefix(own.size());
  return type.empty() || type.front() == '+' || type.front() == ';';
}

} // namespace

std::shared_ptr<http2::exchange>
begin_call(const std::shared_ptr<server_core>& core,
           const std::shared_ptr<outbox>& home,
           const std::shared_ptr<call_scheduler>& scheduler, http2::stream& to) {
  const auto line = read(to.head());
  const auto no = [&to](errc code, const char* why, const char* http = "200") {
    refuse(to, {code, why}, http);
    return nullptr;
  };
  if (line.method != "POST")
    return no(errc::internal, "gRPC calls must use POST", "405");
  if (!is_grpc(line.type))
    return no(errc::internal, "this port serves gRPC only", "415");
  const auto found = core->methods.find(line.path);
  if (found == core->methods.end())
    return no(errc::unimplemented, "no such method");
  const auto coded = coding_of(line.coding);
  if (coded == coding::unknown)
    return no(errc::unimplemented,
              "unsupported grpc-encoding; use gzip or identity");
  std::optional<milliseconds> time;
  if (line.timeout.data() != nullptr) {
    time = parse_timeout(line.timeout);
    if (!time)
      return no(errc::internal, "malformed grpc-timeout", "400");
    to.expire_after(*time);
  }
  if (const auto* make = std::get_if<stream_handler>(&found->second)) {
    const auto made = std::make_shared<stream_exchange>(core, home, to, coded);
    made->open(*make);
    return made;
  }
  if (!time)
    to.expire_after(core->settings.receive_timeout);
  return std::make_shared<unary_exchange>(
      core, scheduler, std::get<unary_handler>(found->second), to, coded,
      time.has_value());
}

} // namespace muster::rpc
