#include "protocols/apis/xds/server/session.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/base/filter/literals.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/pipeline/readiness.hpp"

namespace muster::xds {

namespace {

/// gRPC clients accept 4 MiB by default.
constexpr std::size_t stream_response_bytes_max = std::size_t{3} << 20U;
constexpr std::size_t unsent_responses_max = 64;
constexpr std::size_t type_url_bytes_max = 256;
/// A client should then try another node.
constexpr milliseconds first_snapshot_timeout{5'000};
constexpr std::size_t other_types_max = 64;
/// How long a proxy can stay on a node without a majority. If no node has one,
/// proxies keep moving, so they do that less often as the outage goes on.
constexpr milliseconds stay_min{15'000};
constexpr milliseconds stay_max{60'000};
constexpr std::string_view default_source_cluster = "muster";

void write_subscription(const subscription& one, wall_time opened_wall,
                        steady_time opened, common::json_out& to) {
  const auto& status = one.status();
  to.member("state", status.is_rejected                         ? "rejected"
                     : one.waiting_since()                      ? "pending"
                     : status.sent_version || status.is_resumed ? "synced"
                                                                : "not sent")
      .member("wildcard", one.is_wildcard())
      .member("names", one.name_count());
  if (status.sent_version)
    to.member("sentVersion", version_text(*status.sent_version));
  if (status.acked_version)
    to.member("ackedVersion", version_text(*status.acked_version));
  if (const auto& nack = status.last_nack)
    to.key("lastNack")
        .object()
        .member("version", version_text(nack->version))
        .member("message", nack->message)
        .member("time", to_unix_ms(opened_wall + (nack->at - opened)))
        .end();
}

} // namespace

client_scope scope_of(const client_info& client, const stream_settings& with,
                      stream_mode mode, std::optional<resource_type> only) {
  auto out = client.scope;
  if (out.listener_port == 0)
    out.listener_port = with.listener_port;
  if (!only || out.kind == client_kind::grpc)
    out.source_cluster.clear();
  else if (out.source_cluster.empty())
    out.source_cluster = default_source_cluster;
  out.is_source_delta =
      !out.source_cluster.empty() && mode == stream_mode::delta;
  return out;
}

session::session(std::shared_ptr<pipeline::grpc_call> call, stream_mode mode,
                 std::optional<resource_type> only)
    : call_(std::move(call)), hub_(*call_->dependencies<api_context>().streams),
      loop_(hub_.here()), mode_(mode), only_(only),
      opened_at_(call_->node().time().steady()),
      opened_wall_(call_->node().time().wall()),
      state_(mode, loop_.names, stream_response_bytes_max) {
  loop_.sessions.insert(this);
  // The interval also serves the timeouts, so a stream needs no timer.
  call_->monitor()->on_interval([this] { loop_.wake(*this); });
  if (++hub_.streams <= hub_.settings.streams_max)
    return;
  ++hub_.streams_over_limit;
  close({errc::resource_exhausted,
         "too many xDS streams on this node: xds.streams-max is "
             + std::to_string(hub_.settings.streams_max)});
}

session::~session() {
  --hub_.streams;
  loop_.sessions.erase(this);
}

void session::on_message(std::string_view message) {
  if (is_closed_)
    return;
  if (auto done = handle(message); !done)
    return close(std::move(done.error()));
  loop_.wake(*this);
}

/// A tool such as grpcurl sends one request, and then waits for the response.
bool session::on_half_close() {
  run(call_->node().time().steady());
  return false;
}

void session::on_end() {
  is_closed_ = true;
  call_->stream()->when_writable({});
}

result<void> session::handle(std::string_view message) {
  auto parsed = parse_request(mode_, message, endpoint_names_);
  if (parsed && parsed->fields.repeats_names
      && parsed->type_url != type_url_of(resource_type::endpoints))
    parsed = parse_request(mode_, message);
  MUSTER_TRY(parsed);
  const auto url = parsed->type_url;
  const auto type = url.empty() ? only_ : type_named(url);
  if (url.size() > type_url_bytes_max || (!type && url.empty())
      || (only_ && type != only_))
    return fail(errc::invalid_argument,
                "the type_url is missing, or not one of this service");
  if (type == resource_type::service_entry && service_entry_url_.empty()) {
    service_entry_url_ = url;
    if (!hub_.serves_istio.exchange(true))
      hub_.wake_feed();
  }
  if (!type
      || (type == resource_type::service_entry && url != service_entry_url_))
    return respond_to_other_type(*parsed);
  parsed->fields.type = *type;
  const auto kind =
      state_.on_request(parsed->fields, call_->node().time().steady());
  MUSTER_TRY(kind);
  // The names of a stale request are ignored.
  if (type == resource_type::endpoints && !parsed->fields.repeats_names)
    endpoint_names_ = state_.of(*type).has_names(parsed->fields.names)
                          ? parsed->names_as_sent
                          : encoded_names();
  if (*kind == reply_kind::nack || *kind == reply_kind::repeated_nack)
    report_nack(*type, *kind);
  return {};
}

/// Istio starts only after a response for each of its types, except this one.
/// Its first requests have a nonce too, so that does not mark an ACK.
result<void> session::respond_to_other_type(const discovery_request& from) {
  const bool is_first = other_types_.size() < other_types_max
                        && other_types_.emplace(from.type_url).second;
  if ((!is_first && !from.fields.nonce.empty())
      || from.type_url.ends_with("/MeshConfig"))
    return {};
  if (unsent_.size() >= unsent_responses_max && !flush())
    return fail(errc::unavailable, "the client does not read its responses");
  unsent_.push_back(loop_.encoder.encode(mode_, from.type_url, {}));
  return {};
}

void session::report_nack(resource_type type, reply_kind kind) const {
  ++hub_.nacks[std::to_underlying(type)];
  if (kind == reply_kind::nack)
    spdlog::warn("the xDS client {} at {} rejected a response of {}: {}",
                 filter::quote(client().id), call_->caller().from,
                 short_name_of(type),
                 filter::quote(state_.of(type).status().last_nack->message));
}

/// A gRPC client would only open another stream on the same connection.
bool session::should_move(steady_time now) const {
  if (client().scope.kind == client_kind::grpc || now - opened_at_ < stay_min)
    return false;
  const auto outage = api::leaderless_for(call_->node(), partition_id{0});
  return outage >= pipeline::default_election_time
         && now - opened_at_ >= std::min(outage / 2, stay_max);
}

result<void> session::check(steady_time now) {
  if (hub_.is_stopped())
    return fail(errc::unavailable,
                "this node is shutting down; connect to another node");
  if (!loop_.snapshot() && now - opened_at_ > first_snapshot_timeout)
    return fail(errc::unavailable, "this node has not loaded its services and "
                                   "rules yet; connect to another node");
  if (should_move(now)) {
    ++hub_.streams_without_majority;
    return fail(errc::unavailable, "this node has no contact with a majority; "
                                   "connect to another node");
  }
  // A client that is stuck would keep old snapshots in memory.
  if (const auto since = state_.waiting_since();
      since && now - *since > hub_.settings.ack_timeout) {
    ++hub_.ack_timeouts;
    return fail(errc::unavailable, "the client did not acknowledge a response "
                                   "within xds.ack-timeout-seconds");
  }
  return call_->check_access();
}

void session::follow_snapshot() {
  const auto& snapshot = loop_.snapshot();
  if (!snapshot)
    return;
  const auto& caller = call_->monitor()->caller().who;
  if (!scope_ || scope_->caller != caller) {
    auto scope = scope_of(client(), hub_.settings, mode_, only_);
    scope.caller = caller;
    scope_ = std::make_shared<const client_scope>(std::move(scope));
    state_.replace_view(loop_.view_for(scope_));
  } else if (snapshot->serial != shown_serial_) {
    state_.set_view(loop_.view_for(scope_));
  }
  shown_serial_ = snapshot->serial;
}

void session::run(steady_time now) {
  if (is_closed_)
    return;
  if (auto allowed = check(now); !allowed)
    return close(std::move(allowed.error()));
  follow_snapshot();
  if (!flush())
    return;
  auto done = state_.advance(now, [this](const response& what) {
    ++hub_.responses[std::to_underlying(what.type)];
    unsent_.push_back(loop_.encoder.encode(
        mode_,
        what.type == resource_type::service_entry ? service_entry_url_
                                                  : type_url_of(what.type),
        what));
  });
  if (!done)
    return close(std::move(done.error()));
  flush();
}

/// Returns false if something is left.
bool session::flush() {
  auto& to = *call_->stream();
  for (; !unsent_.empty(); unsent_.pop_front())
    if (!to.write(unsent_.front())) {
      to.when_writable([this] { loop_.wake(*this); });
      return false;
    }
  return true;
}

void session::close(error status) {
  is_closed_ = true;
  unsent_.clear();
  call_->close(std::move(status));
}

bool session::is_rejecting() const {
  for (std::size_t i = 0; i < resource_type_count; ++i)
    if (state_.of(static_cast<resource_type>(i)).status().is_rejected)
      return true;
  return false;
}

void session::write_status(common::json_out& to) const {
  const auto& caller = call_->caller();
  to.object()
      .member("id", client().id)
      .member("cluster", client().cluster)
      .member("agent", client().agent)
      .member("address", caller.from)
      .member("user", caller.who ? caller.who->name : "")
      .member("namespace", client().scope.space)
      .member("mode", mode_ == stream_mode::delta ? "delta" : "sotw")
      .member("connectedTime", to_unix_ms(opened_wall_));
  to.key("types").array();
  for (std::size_t i = 0; i < resource_type_count; ++i) {
    const auto type = static_cast<resource_type>(i);
    if (!state_.of(type).is_active())
      continue;
    to.object().member("type", short_name_of(type));
    write_subscription(state_.of(type), opened_wall_, opened_at_, to);
    to.end();
  }
  to.end().end();
}

} // namespace muster::xds
