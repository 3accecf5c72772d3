#include "protocols/nacos/grpc/unary.hpp"

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <spdlog/spdlog.h>

#include "actors/core/audit/text.hpp"
#include "actors/trace/propagation.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/worker_loop.hpp"
#include "protocols/common/text/json.hpp"
#include "protocols/common/text/json_out.hpp"
#include "protocols/nacos/grpc/message_table.hpp"
#include "protocols/nacos/grpc/request_audit.hpp"
#include "protocols/nacos/grpc/resources.hpp"

namespace muster::nacos::remote {

namespace {

/// Three times the content bound as text, and what the parsed form takes.
constexpr common::json_limits unary_json{.text_bytes_max = 32U << 20U,
                                         .depth_max = 64,
                                         .memory_bytes_max = 128U << 20U,
                                         .ignore_rest = true};

/// Of a refusal in the log.
constexpr std::size_t reason_bytes_max = 256;

common::shown_credentials shown_by(const envelope& wire) {
  constexpr std::string_view bearer = "Bearer ";
  common::shown_credentials out{.token = wire.header("accessToken"),
                                .user = wire.header("username"),
                                .password = wire.header("password")};
  if (const auto field = wire.header("Authorization");
      field.starts_with(bearer))
    out.token = field.substr(bearer.size());
  return out;
}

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
  /// Whether a password has to be looked at first.
  bool has_to_log_in() const noexcept { return has_to_log_in_; }
  boost::asio::awaitable<std::optional<reply>> log_in();
  request ask() {
    const auto& shared = parts_.streams;
    return {*type_,       shared.node, *from_,   shared.limits,
            shared.rules, wire_,       *body_,  caller_, meta_};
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
  std::optional<reply> check_address();
  std::optional<reply> check_permission();
  bool limits_requests() const {
    const auto& traffic = parts_.streams.traffic;
    return traffic && traffic->limits_requests();
  }
  std::optional<reply> refusal_of(std::optional<common::overload> over) const;
  std::optional<reply> admit(result<common::admitted> known);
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
  bool is_read_ = false; ///< type, sender and body are known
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
  meta_.trace = trace::parse_traceparent(parent).value_or(trace_context{});
  traced_ = trace::span::enter(meta_.trace);
  if (api::is_closed(parts_.streams.node))
    return refusal(code::starting, "the server is starting, try again later");
  if (wire_.type == server_check)
    return check_server();
  type_ = find_message_type(wire_.type);
  if (auto refused = check_sender())
    return refused;
  if (auto refused = check_address())
    return refused;
  if (auto refused = read_body())
    return refused;
  const auto now = parts_.streams.node.time().steady();
  from_->touch(now);
  meta_.deadline = now + parts_.request_timeout;
  return check_permission();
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

/// Before anything of the body is read.
std::optional<reply> job::check_address() {
  if (!limits_requests())
    return std::nullopt;
  return refusal_of(
      parts_.streams.traffic->arrive(type_->point, type_->needs, address()));
}

std::optional<reply>
job::refusal_of(std::optional<common::overload> over) const {
  if (!over)
    return std::nullopt;
  auto out =
      failure(type_->answer, code::busy, "Tps Flow restricted:" + over->message,
              type_->failure_members);
  out.delayed =
      bytes_.size() <= parts_.streams.traffic->limits().delayed_bytes_max;
  return out;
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

/// What SDKs show is in the headers of each message.
std::optional<reply> job::check_permission() {
  is_read_ = true;
  const auto& auth = parts_.streams.auth;
  const auto& needs = type_->needs;
  common::shown_credentials shown;
  if (needs.what != common::action::none && auth.guards(needs.where))
    shown = shown_by(wire_);
  auto known =
      auth.recognise(needs.where, access::door::grpc, address(), shown);
  if (known)
    return admit(std::move(*known));
  has_to_log_in_ = true;
  return std::nullopt;
}

boost::asio::awaitable<std::optional<reply>> job::log_in() {
  const auto shown = shown_by(wire_);
  std::string user(shown.user);
  std::string password(shown.password);
  auto known = co_await parts_.streams.auth.log_in(
      access::door::grpc, address(), std::move(user), std::move(password));
  co_return admit(std::move(known));
}

/// Typed, or Java does not log in again.
std::optional<reply> job::admit(result<common::admitted> known) {
  const auto refuse = [this](const error& why) {
    const auto later =
        why.code == errc::resource_exhausted || why.code == errc::unavailable;
    return failure(type_->answer, later ? code::busy : code::forbidden,
                   why.message, type_->failure_members);
  };
  if (!known)
    return refuse(known.error());
  const auto& needs = type_->needs;
  caller_ = known->caller;
  const auto names = [&] { return resources_of(*type_, *body_); };
  const auto allowed = parts_.streams.auth.decide(needs, caller_, names);
  if (!allowed)
    return refuse(allowed.error());
  if (needs.what != common::action::none
      && parts_.streams.auth.guards(needs.where))
    from_->note_caller(*known);
  if (limits_requests())
    return refusal_of(
        parts_.streams.traffic->go_on(type_->point, needs, caller_));
  return std::nullopt;
}

void job::audit(const reply& r) const {
  const auto& to = parts_.streams.audit;
  if (!to || !is_read_)
    return;
  auto told =
      audit_record_of(*type_, *body_, caller_, wire_.header("username"), r);
  if (!told)
    return;
  const auto& who = from_->info();
  told->set_address(who.remote_address);
  if (who.client_ip != who.remote_address)
    told->set_claimed_address(audit::clip(who.client_ip));
  told->set_trace_id(trace::trace_id(meta_.trace));
  to->add(std::move(*told));
}

/// All calls have one method: the message's type tells them apart.
void job::end_span(const reply& r) {
  const auto type = type_ != nullptr             ? type_->name
                    : wire_.type == server_check ? server_check
                                                 : "unknown";
  traced_.name("Request/request " + std::string(type))
      .set("rpc.system", "grpc")
      .set("rpc.service", "Request")
      .set("rpc.method", "request")
      .set("rpc.grpc.status_code", std::uint64_t{0})
      .set("muster.door", "nacos")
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

/// Holds no thread, and no more than some at a time.
boost::asio::awaitable<void> answer_late(std::shared_ptr<job> work, reply r) {
  auto& traffic = work->traffic();
  const common::held_permit one(traffic.delayed());
  if (one) {
    const auto here = co_await boost::asio::this_coro::executor;
    boost::asio::steady_timer until(here, traffic.limits().refusal_delay);
    co_await until.async_wait(boost::asio::use_awaitable);
  }
  work->answer(r);
}

void say_no(const std::shared_ptr<job>& work, const reply& r) {
  if (r.delayed)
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
  const auto ran = co_await common::run_in_worker_loop(std::move(task));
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
  if (work->has_to_log_in())
    common::io_pool::spawn_here([work] { return log_in(work); });
  else
    go_on(work);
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

void serve_unary(const unary_parts& parts, rpc::unary_call& call) {
  const auto work = std::make_shared<job>(parts, call);
  serve_decoded(work, check_and_decode(parts, *work));
}

} // namespace muster::nacos::remote
