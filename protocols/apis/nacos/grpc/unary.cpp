#include "protocols/apis/nacos/grpc/unary.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <spdlog/spdlog.h>

#include "actors/api/readiness.hpp"
#include "actors/support/trace/propagation.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/pipeline/chain.hpp"
#include "protocols/frontend/pipeline/grpc_steps.hpp"
#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/grpc/message_table.hpp"
#include "protocols/apis/nacos/grpc/request_audit.hpp"
#include "protocols/apis/nacos/grpc/resources.hpp"
#include "protocols/base/limits/overload.hpp"

namespace muster::nacos::remote {

namespace {

/// Three times the content bound as text, and what the parsed form takes.
constexpr common::json_limits unary_json{.text_bytes_max = 32U << 20U,
                                         .depth_max = 64,
                                         .memory_bytes_max = 128U << 20U,
                                         .ignore_rest = true};

/// Of a refusal in the log.
constexpr std::size_t reason_bytes_max = 256;

/// A message for the admission chain. `body` may be parsed later.
class message_view final : public pipeline::request_view {
public:
  message_view(const message_type& type, const envelope& wire,
               const common::json_document& body, std::string_view peer)
      : request_view(type.needs, type.point, access::transport_kind::grpc,
                     peer),
        type_(type), wire_(wire), body_(body) {}

  /// SDKs send them in the headers of each message.
  common::shown_credentials credentials() const override {
    constexpr std::string_view bearer = "Bearer ";
    common::shown_credentials out{.token = wire_.header("accessToken"),
                                  .user = wire_.header("username"),
                                  .password = wire_.header("password")};
    if (const auto field = wire_.header("Authorization");
        field.starts_with(bearer))
      out.token = field.substr(bearer.size());
    return out;
  }
  std::vector<std::string> resources() const override {
    return resources_of(type_, *body_);
  }

private:
  const message_type& type_;
  const envelope& wire_;
  const common::json_document& body_;
};

/// One call on its way. Whoever holds it answers it; if it is dropped without
/// an answer (the io pool stops), the client is told to come back.
class job {
public:
  job(const unary_parts& parts, rpc::unary_call& call)
      : parts_(parts), call_(call), bytes_(call.request()),
        admitted_(parts.bytes.take(bytes_.size())) {
    // nop
  }
  ~job() {
    if (admitted_)
      parts_.bytes.give(bytes_.size());
    if (!answered_)
      call_.fail({errc::unavailable, "the server is stopping"});
  }
  job(const job&) = delete;

  /// Decodes and checks. What is to be answered already, or nothing: then
  /// `ask()` can be called, unless `has_to_log_in()`.
  std::optional<reply> open();
  /// The checks of `open`, which a held call repeats.
  std::optional<reply> admit();
  /// Whether the last refusal can end soon enough to hold the call instead.
  bool can_hold() const;
  void mark_delayed() { call_.mark_delayed(); }
  std::string peer_address() const { return parse_peer(call_.peer()).ip; }
  /// Whether a password has to be looked at first.
  bool has_to_log_in() const noexcept { return has_to_log_in_; }
  boost::asio::awaitable<std::optional<reply>> log_in();
  request ask() {
    const auto& shared = parts_.streams;
    return {*type_,       shared.node, *from_,   shared.limits,
            shared.rules, wire_,       *body_,  caller_, meta_,
            shared.lock_watches};
  }
  /// Whether there was room for its bytes.
  bool admitted() const noexcept { return admitted_; }
  const message_type& type() const { return *type_; }
  std::string_view bytes() const { return bytes_; }
  common::traffic_control& traffic() const { return *parts_.streams.traffic; }

  void answer(const reply& r);
  void fail(error status) {
    answered_ = true;
    call_.fail(std::move(status));
  }
  bool decode();
  bool is_server_check_while_draining() const {
    return wire_.type == server_check
           && parts_.streams.node.state() == api::node_state::draining;
  }

private:
  std::optional<reply> check_sender();
  std::optional<reply> read_body();
  pipeline::chain chain() const {
    const auto& shared = parts_.streams;
    return {shared.node, shared.auth, shared.traffic.get()};
  }
  message_view view() const { return {*type_, wire_, body_, address()}; }
  reply refusal_of(const pipeline::denial& denied);
  reply refuse_while_closed();
  reply busy(std::string_view text) const;
  reply overloaded() const;
  std::optional<reply> take(const pipeline::verdict& found);
  void audit(const reply& r) const;
  void end_span(const reply& r);
  std::string_view address() const { return from_->info().remote_address; }
  reply check_server() const;

  const unary_parts& parts_;
  rpc::unary_call& call_;
  const std::string_view bytes_; ///< until it is answered
  const bool admitted_;
  const std::chrono::steady_clock::time_point began_ =
      std::chrono::steady_clock::now();
  envelope wire_;
  const message_type* type_ = nullptr;
  std::shared_ptr<client> from_;
  common::json_document body_;
  access::caller caller_;
  api::request_meta meta_;
  trace::span traced_;
  /// Set by a refusal that the call can be held for: the time until it ends.
  std::optional<milliseconds> retry_in_;
  bool is_read_ = false; ///< type, sender and body are known
  bool is_parsed_ = false;
  bool has_to_log_in_ = false;
  bool answered_ = false;
};

bool job::decode() {
  auto wire = parse_envelope(bytes_);
  if (wire)
    wire_ = *wire;
  return wire.has_value();
}

std::optional<reply> job::open() {
  auto parent = call_.header("traceparent");
  // Code around an SDK can set a message's headers, but not gRPC's metadata.
  if (parent.empty() && trace::is_on())
    parent = wire_.header("traceparent");
  traced_ = pipeline::begin_grpc_span(parent, meta_.trace);
  return admit();
}

std::optional<reply> job::admit() {
  retry_in_.reset();
  is_read_ = false; // the client of a held call can be gone by now
  if (api::is_closed(parts_.streams.node))
    return refuse_while_closed();
  if (wire_.type == server_check)
    return check_server();
  type_ = find_message_type(wire_.type);
  if (auto refused = check_sender())
    return refused;
  // Before anything of the body is read.
  if (pipeline::reject_for_overload(call_, type_->needs, type_->point,
                                    parts_.streams.traffic.get())) {
    from_->touch(parts_.streams.node.time().steady());
    return overloaded();
  }
  if (const auto over = chain().limit_address(view()))
    return refusal_of(*over);
  if (!is_parsed_)
    if (auto refused = read_body())
      return refused;
  is_parsed_ = true;
  const auto now = parts_.streams.node.time().steady();
  from_->touch(now);
  meta_.deadline = now + parts_.request_timeout;
  is_read_ = true;
  return take(chain().admit_caller(view()));
}

reply job::check_server() const {
  std::string members;
  common::json_out json(members);
  json.member("connectionId",
              parts_.streams.clients.id_of(
                call_.peer(), parts_.streams.node.time().wall()));
  json.member("supportAbilityNegotiation", true);
  return success("ServerCheckResponse", members);
}

std::optional<reply> job::check_sender() {
  if (!type_)
    return refusal(code::no_handler, "RequestHandler Not Found");
  if (type_->from == source::cluster)
    return refusal(code::malformed, " invoke " + std::string{type_->name}
                                      + " from sdk is forbidden");
  from_ = parts_.streams.clients.find(call_.peer());
  if (!from_)
    return refusal(code::unregistered, "Connection is unregistered.");
  return std::nullopt;
}

reply job::refuse_while_closed() {
  const auto& node = parts_.streams.node;
  // With the code `starting`, the Go and Python SDKs count a health check as
  // passed, and stay. With any other code, Go's accepts a server check.
  if (wire_.type != server_check) {
    if (const auto excluded = api::exclusion_reason(node); !excluded.empty())
      return refusal(code::busy, excluded);
    if (node.state() == api::node_state::impaired)
      return refusal(code::busy, "this node cannot write to storage; retry on "
                                 "another node");
    if (node.state() == api::node_state::lagging)
      return refusal(code::busy, api::lagging_refusal);
  }
  // The clients of a cluster are better served by trying the next member.
  if (node.facts().standalone && wire_.type == server_check)
    retry_in_ = milliseconds{0};
  return refusal(code::starting, "the server is starting, try again later");
}

reply job::busy(std::string_view text) const {
  // SDKs repeat a listen request on their own. After an `ErrorResponse`, Java
  // would do so every 50 ms.
  if (type_->point == points::config_listen)
    return failure(type_->answer, code::busy, text, type_->failure_members);
  return refusal(code::busy, text);
}

/// Every refusal takes time from the calls that can still be served, so the
/// common one is encoded only once.
reply job::overloaded() const {
  if (type_->point == points::config_listen)
    return busy(common::overload_text);
  static const auto common_refusal = [] {
    auto made = refusal(code::busy, common::overload_text);
    made.encoded = std::make_shared<const std::string>(
        encode_envelope(made.type, made.body));
    return made;
  }();
  return common_refusal;
}

reply job::refusal_of(const pipeline::denial& denied) {
  const auto& why = denied.why;
  // Typed, or Java does not log in again.
  if (!why.retriable())
    return failure(type_->answer, code::forbidden, why.message,
                   type_->failure_members);
  if (denied.by != pipeline::denial::cause::rate_limit)
    return busy(why.message);
  auto out = busy("Tps Flow restricted:" + why.message);
  out.delayed = bytes_.size() <= traffic().limits().delayed_bytes_max;
  // Java's getConfig returns null after an error.
  if (type_->point == points::config_query)
    retry_in_ = denied.wait;
  return out;
}

bool job::can_hold() const {
  if (!retry_in_ || !parts_.streams.traffic)
    return false;
  const auto& limits = traffic().limits();
  const auto waited = std::chrono::steady_clock::now() - began_;
  return bytes_.size() <= limits.delayed_bytes_max
         && waited + std::max(*retry_in_, limits.hold_interval)
                <= limits.read_hold;
}

std::optional<reply> job::read_body() {
  auto body = common::parse_json(wire_.body, unary_json);
  if (!body)
    return refusal(code::malformed, body.error().message);
  body_ = std::move(*body);
  if (!body_->is(common::json_kind::object))
    return refusal(code::malformed, "Invalid request");
  return std::nullopt;
}

boost::asio::awaitable<std::optional<reply>> job::log_in() {
  const message_view message(*type_, wire_, body_, address());
  const auto steps = chain();
  const auto found = co_await steps.log_in(message);
  co_return take(found);
}

std::optional<reply> job::take(const pipeline::verdict& found) {
  has_to_log_in_ = found.needs_log_in;
  if (has_to_log_in_)
    return std::nullopt;
  caller_ = found.who.caller;
  const bool is_allowed =
      !found.denied || found.denied->by == pipeline::denial::cause::rate_limit;
  if (is_allowed && chain().guards(type_->needs))
    from_->note_caller(found.who);
  if (found.denied)
    return refusal_of(*found.denied);
  return std::nullopt;
}

void job::audit(const reply& r) const {
  const auto& to = parts_.streams.audit;
  if (!to || !is_read_)
    return;
  if (auto entry = audit_record_of(*type_, *body_, caller_,
                                   wire_.header("username"), r, from_->info(),
                                   meta_.trace))
    to->add(std::move(*entry));
}

/// All calls have one method: the message's type tells them apart.
void job::end_span(const reply& r) {
  const auto type = type_ != nullptr             ? type_->name
                    : wire_.type == server_check ? server_check
                                                 : "unknown";
  pipeline::set_grpc_attributes(traced_, "nacos", "Request", "request",
                                errc::ok)
      .name("Request/request " + std::string(type))
      .set("nacos.request.type", type);
  if (from_)
    traced_.set("client.address", address());
  if (is_read_)
    if (const auto all = resources_of(*type_, *body_); !all.empty())
      traced_.set_sensitive("muster.resource", all.front());
  const auto why = std::to_string(static_cast<std::int32_t>(r.why));
  if (r.failed)
    traced_.set("nacos.error_code", why);
  if (r.why == code::server || r.why == code::busy)
    traced_.fail(why);
  call_.add_header("traceparent", trace::format_traceparent(meta_.trace));
  traced_.end();
}

void job::answer(const reply& r) {
  answered_ = true;
  audit(r);
  if (r.failed && from_ && r.type != type_->answer)
    from_->note_refused(parts_.streams.node.time().steady());
  if (traced_)
    end_span(r);
  parts_.metrics.count(type_, r, std::chrono::steady_clock::now() - began_);
  // Errors other than those of permissions and limits may quote a content.
  if (r.failed && (r.why == code::forbidden || r.why == code::busy))
    spdlog::debug("SDK at {}: {} is refused: {}", call_.peer(), wire_.type,
                  std::string_view(r.body).substr(0, reason_bytes_max));
  else if (r.failed)
    spdlog::debug("SDK at {}: {} is refused: error code {}", call_.peer(),
                  wire_.type, static_cast<std::int32_t>(r.why));
  if (r.encoded)
    call_.finish(share(r.encoded));
  else if (r.shared)
    call_.finish(make_payload(r.type, r.body, r.shared, r.after, {}));
  else
    call_.finish(make_payload(r.type, r.body));
}

void run_admitted(const std::shared_ptr<job>& work);

/// Holds a refused call until it is admitted, or else delays its refusal. This
/// blocks no thread, and the number of such calls is limited.
boost::asio::awaitable<void> answer_late(std::shared_ptr<job> work, reply r) {
  const auto& limits = work->traffic().limits();
  const common::traffic_control::delay_slot slot(work->traffic(),
                                                 work->peer_address());
  if (!slot)
    co_return work->answer(r);
  work->mark_delayed();
  const auto here = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(here);
  if (!work->can_hold()) {
    timer.expires_after(limits.refusal_delay);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  while (work->can_hold()) {
    timer.expires_after(limits.hold_interval);
    co_await timer.async_wait(boost::asio::use_awaitable);
    auto again = work->admit();
    if (!again)
      co_return run_admitted(work);
    r = std::move(*again);
  }
  work->answer(r);
}

void say_no(const std::shared_ptr<job>& work, const reply& r) {
  if (r.delayed || work->can_hold())
    common::io_pool::spawn_here([work, r] { return answer_late(work, r); });
  else
    work->answer(r);
}

/// Runs the slow handler; a bug in it is answered, not swallowed.
boost::asio::awaitable<void> run(std::shared_ptr<job> work) {
  const api::tally_share waiting(api::tallies().sdk_calls_waiting);
  reply made;
  try {
    auto asked = work->ask();
    made = co_await work->type().slow(asked);
  } catch (const std::exception&) {
    made = refusal(code::server, "internal error");
  }
  work->answer(made);
}

/// Whether a small request can read much: lists of services, and AI resources.
bool reads_much(const message_type& type) {
  return type.name == "ServiceListRequest" || type.name.starts_with("Query")
         || type.name.starts_with("Release");
}

boost::asio::awaitable<void> run_in_worker(std::shared_ptr<job> work) {
  std::function<boost::asio::awaitable<void>()> task = [work] {
    return run(work);
  };
  const auto address = work->peer_address();
  const auto ran = co_await common::run_in_worker_loop(std::move(task), address);
  if (!ran)
    work->fail(ran.error());
}

/// Answers at once, or lets a coroutine do it.
void go_on(const std::shared_ptr<job>& work) {
  if (const auto quick = work->type().quick) {
    auto asked = work->ask();
    if (const auto done = quick(asked)) {
      work->answer(*done);
      return;
    }
  }
  common::io_pool::spawn_here([work] {
    return reads_much(work->type()) ? run_in_worker(work) : run(work);
  });
}

boost::asio::awaitable<void> log_in(std::shared_ptr<job> work) {
  const auto refused = co_await work->log_in();
  if (refused)
    say_no(work, *refused);
  else
    go_on(work);
}

void run_admitted(const std::shared_ptr<job>& work) {
  if (work->has_to_log_in())
    common::io_pool::spawn_here([work] { return log_in(work); });
  else
    go_on(work);
}

/// Whether the message is too long; the gRPC server bounds it more loosely.
bool too_long(const unary_parts& parts, const job& work) {
  return work.bytes().size() > parts.message_bytes_max
         && unescaped_size(work.bytes()) > parts.message_bytes_max;
}

result<void> check_and_decode(const unary_parts& parts, job& work) {
  if (too_long(parts, work))
    return fail(errc::resource_exhausted,
                "gRPC message exceeds maximum size "
                    + std::to_string(parts.message_bytes_max) + ": "
                    + std::to_string(work.bytes().size()));
  if (!work.admitted())
    return fail(errc::resource_exhausted,
                "the server is processing too much request data; try again "
                "later");
  if (!work.decode())
    return fail(errc::invalid_argument, "not a Payload message");
  return {};
}

void serve_decoded(const std::shared_ptr<job>& work, result<void> decoded) {
  if (!decoded) {
    work->fail(std::move(decoded.error()));
    return;
  }
  // An SDK that passes this check gives up its old connection. Its stream would
  // be refused here, and its instances would vanish while it searches again.
  if (work->is_server_check_while_draining()) {
    work->fail({errc::unavailable, "the server is stopping"});
    return;
  }
  if (const auto done = work->open()) {
    say_no(work, *done);
    return;
  }
  run_admitted(work);
}

} // namespace

std::size_t unescaped_size(std::string_view message) noexcept {
  auto size = message.size();
  for (std::size_t i = 0; i + 1 < message.size(); ++i) {
    if (message[i] != '\\')
      continue;
    // \uXXXX stands for one to three bytes; half of a pair for two.
    size -= message[i + 1] == 'u' ? 3 : 1;
    ++i;
  }
  return size;
}

bool is_probe(std::string_view request) {
  const auto wire = parse_envelope(request);
  return wire
         && (wire->type == "HealthCheckRequest" || wire->type == server_check);
}

void serve_unary(const unary_parts& parts, rpc::unary_call& call) {
  const auto work = std::make_shared<job>(parts, call);
  serve_decoded(work, check_and_decode(parts, *work));
}

} // namespace muster::nacos::remote
