#include "protocols/apis/federation/link/client.hpp"

#include <utility>

#include <boost/asio/this_coro.hpp>

#include "actors/core/base/utf8.hpp"
#include "actors/core/federation/peers.hpp"
#include "actors/core/federation/stream.hpp"
#include "actors/support/trace/propagation.hpp"

namespace muster::federation {

namespace {

/// Older versions neither send nor read these.
constexpr std::string_view client_ip_header = "X-Muster-Client";
constexpr std::string_view trace_header = "traceparent";

result<void> check_welcome(const wire::Welcome& welcome,
                           const std::string& from) {
  constexpr std::size_t refusal_bytes_max = 512;
  if (!welcome.refusal().empty())
    return fail(welcome.may_retry() ? errc::unavailable
                                    : errc::failed_precondition,
                from + " refuses: "
                    + to_utf8(welcome.refusal().substr(0, refusal_bytes_max)));
  if (welcome.version() < oldest_protocol_version)
    return fail(errc::failed_precondition,
                from + " runs a version that is too old for a link");
  return {};
}

wire::Peer responder_of(const wire::Welcome& welcome, const wire::Link& to) {
  wire::Peer out;
  out.set_identity(welcome.identity());
  *out.mutable_addresses() =
      welcome.addresses().empty() ? to.addresses() : welcome.addresses();
  return out;
}

} // namespace

async<opened_call> call(site& here, const wire::State& own,
                        const wire::Link& to, wire::Hello hello,
                        std::stop_token stop,
                        std::optional<wire::Peer>* newcomer) {
  if (here.is_suspended())
    co_return fail(errc::unavailable,
                   "the links of this cluster are suspended after a restore or "
                   "a recovery; see `musterctl resume`");
  hello.set_version(protocol_version);
  hello.set_name(own.site().name());
  hello.set_identity(own.identity());
  hello.set_expected_identity(to.identity());
  for (const auto& one : here.addresses())
    hello.add_addresses(one);
  const auto timeout =
      2 * silence_max + milliseconds{hello.request().timeout_ms()};
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto count = static_cast<std::size_t>(to.addresses_size());
  const std::size_t first = here.first_address;
  result<void> done = fail(errc::unavailable, "the link has no address");
  bool has_connected = false;
  for (std::size_t i = 0; i < count; ++i) {
    const auto& address = to.addresses(static_cast<int>((first + i) % count));
    opened_call out{std::make_unique<channel>(executor, stop), {}};
    const auto connected =
        co_await out.with->connect(address, own.site(), to.certificate());
    // A running node's error says more than the absence of another node.
    if (!has_connected)
      done = connected;
    if (!connected)
      continue;
    has_connected = true;
    done = co_await out.with->send(hello);
    if (done)
      done = co_await out.with->receive(out.welcome, timeout);
    const bool may_be_executed = (hello.has_request() || hello.has_apply())
                                 && (!done || out.welcome.refusal().empty());
    if (!done && may_be_executed)
      done.error().message += "; the request may have been executed";
    if (done && is_from_newcomer(to, out.welcome)) {
      if (newcomer != nullptr)
        *newcomer = responder_of(out.welcome, to);
      done = fail(errc::unavailable, "the cluster at " + address
                                         + " has another identity than "
                                         + to.name() + " had");
    } else if (done) {
      done = check_welcome(out.welcome, to.name());
    }
    if (done) {
      here.first_address = first + i;
      co_return out;
    }
    if (may_be_executed || !done.error().retriable())
      break;
  }
  co_return std::unexpected(done.error());
}

async<common::forwarded_message>
forward_request(site_ptr here, std::string datacenter,
                common::forwarded_message request, std::stop_token stop) {
  const auto state = here ? here->state.load() : nullptr;
  const auto* link = state ? find_link(*state, datacenter) : nullptr;
  if (link == nullptr)
    co_return fail(errc::unavailable, "there is no link to " + datacenter);
  wire::Hello hello;
  *hello.mutable_request() = to_wire(std::move(request));
  const auto opened =
      co_await call(*here, *state, *link, std::move(hello), std::move(stop));
  MUSTER_CO_TRY(opened);
  co_return from_wire(opened->welcome.response());
}

wire::Http to_wire(common::forwarded_message from) {
  wire::Http out;
  out.set_method(std::move(from.method));
  out.set_target(std::move(from.target));
  out.set_status(from.status);
  if (!from.client_ip.empty())
    from.headers.emplace_back(client_ip_header, from.client_ip);
  if (from.trace != trace_context{})
    from.headers.emplace_back(trace_header,
                              trace::format_traceparent(from.trace));
  for (auto& [name, value] : from.headers) {
    auto& header = *out.add_headers();
    header.set_name(std::move(name));
    header.set_value(std::move(value));
  }
  out.set_body(std::move(from.body));
  out.set_timeout_ms(static_cast<std::uint32_t>(from.timeout.count()));
  return out;
}

common::forwarded_message from_wire(const wire::Http& from) {
  common::forwarded_message out{.method = from.method(),
                                .target = from.target(),
                                .status = from.status(),
                                .body = from.body(),
                                .timeout = milliseconds{from.timeout_ms()}};
  for (const auto& header : from.headers()) {
    if (header.name() == client_ip_header)
      out.client_ip = header.value();
    else if (header.name() == trace_header)
      out.trace =
          trace::parse_traceparent(header.value()).value_or(trace_context{});
    else
      out.headers.emplace_back(header.name(), header.value());
  }
  return out;
}

} // namespace muster::federation
