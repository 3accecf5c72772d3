#include "protocols/frontend/http/session.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/transport/http/connection_line.hpp"
#include "protocols/frontend/http/params_check.hpp"
#include "protocols/transport/http2/session.hpp"
#include "protocols/transport/net/unix_socket.hpp"
#include "protocols/transport/net/waiting.hpp"

namespace muster::http {

using common::refusal_kind;
using std::chrono::steady_clock;

namespace {

/// A line of a chunk's head, or a trailer, is not longer than this.
constexpr std::size_t chunk_line_max = 16 << 10;

/// How a client begins that speaks HTTP/2 (RFC 9113, 3.4).
constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

} // namespace

session::session(std::shared_ptr<worker> home, tcp_socket socket,
                 net::admission::place place)
    : place_(std::move(place)), worker_(std::move(home)),
      stream_(std::move(socket)), call_(*worker_),
      unsent_(worker_->core().settings.send_budget.get(),
              [this] { on_evicted(); }) {
  worker_->add(*this);
}

session::~session() {
  worker_->remove(*this);
}

asio::awaitable<void> session::run() {
  const bool offers_tls = worker_->core().settings.tls.context
                          && place_.address() != net::unix_peer;
  if (offers_tls && !co_await greet())
    co_return;
  if (stream_.protocol() == "h2") {
    go_on_by_http2();
    co_return;
  }
  bool rejected = false;
  // No switch around co_await: GCC 12 then loses `this`.
  for (;;) {
    const auto what = advance();
    if (what == next::refused) {
      rejected = true;
      break;
    }
    if (what == next::http2) {
      go_on_by_http2();
      co_return;
    }
    if (what == next::ready) {
      if (!co_await answer())
        break;
    } else if (!co_await fill()) {
      rejected = timed_out_ && (phase_ == phase::head || phase_ == phase::body);
      if (rejected)
        refuse(refusal_kind::timed_out, "timed out reading the request");
      break;
    }
  }
  if (rejected)
    co_await reject();
  // Without this the client cannot tell the end from a connection cut off.
  if (stream_.is_tls() && !cut_off_)
    stream_.end();
}

/// TLS, if the client wants it. False: the connection is over.
asio::awaitable<bool> session::greet() {
  const auto& core = worker_->core();
  const auto& limits = core.settings.limits;
  deadline_ = steady_clock::now() + limits.idle_timeout;
  const net::handshake_turn begun = [&](const common::turn_delay& delay) {
    if (core.settings.traffic && core.settings.overload.is_excess(delay))
      core.settings.traffic->count_late(place_.address());
    phase_ = phase::head;
    timed_out_ = false;
    deadline_ = steady_clock::now() + limits.head_timeout;
  };
  const auto how =
      co_await net::greet(stream_, place_.address(), core.settings.tls, begun);
  if (how == net::greeted::open)
    co_return true;
  if (how == net::greeted::not_secure) {
    scratch_ = worker_->scratches().take();
    refuse(refusal_kind::malformed,
           "this port accepts only HTTPS; use an https:// URL");
    co_await reject();
  }
  co_return false;
}

/// Leaves the connection to a session of HTTP/2.
void session::go_on_by_http2() {
  if (ending_ || worker_->draining())
    return;
  deadline_ = io_time::max();
  auto address = place_.address();
  const auto received =
      scratch_ ? std::string_view{scratch_->in.data(), scratch_->in.size()}
               : std::string_view{};
  std::make_shared<http2::session>(worker_->http2(), std::move(stream_),
                                   std::move(address), std::move(place_))
      ->start({}, received);
}

// -- reading
// -------------------------------------------------------------------

session::next session::advance() {
  if (!scratch_)
    return next::more;
  auto& s = *scratch_;
  if (in_body_)
    return on_body();
  if (request_number_ == 0 && !s.parser && !s.in.empty()
      && s.in.data()[0] == http2_preface[0]) {
    const std::string_view begin{s.in.data(),
                                 std::min(s.in.size(), http2_preface.size())};
    if (begin == http2_preface)
      return next::http2;
    if (http2_preface.starts_with(begin))
      return next::more;
  }
  // Empty lines before a request are skipped (RFC 9112, 2.2).
  while (!s.parser && s.in.size() >= 2 && s.in.data()[0] == '\r'
         && s.in.data()[1] == '\n')
    s.in.consume(2);
  if (s.in.empty())
    return next::more;
  const auto& limits = worker_->core().settings.limits;
  if (!s.parser)
    s.parser.emplace(s.head, s.body, limits.head_bytes_max, limits.headers_max);
  switch (s.parser->read_head(s.in.data(), s.in.size())) {
  case head_parser::step::more:
    return next::more;
  case head_parser::step::refused:
    return refuse(s.parser->why(), std::string(s.parser->detail()));
  case head_parser::step::done:
    break;
  }
  return on_head();
}

session::next session::on_head() {
  auto& s = *scratch_;
  body_size_ = 0;
  if (!place_views())
    return refuse(refusal_kind::malformed, "request target is malformed");
  if (!call_.find(s.request))
    return next::refused;
  const auto body_max = call_.body_bytes_max();
  if (s.parser->chunked()) {
    s.parser->body_max(body_max);
  } else {
    if (s.parser->length() > body_max)
      return refuse(refusal_kind::body_too_large, "body is too large");
    body_size_ = static_cast<std::size_t>(s.parser->length());
  }
  if (!call_.expect_body(body_size_))
    return next::refused;
  wants_continue_ = s.head.expects_continue && !s.parser->is_http_1_0();
  in_body_ = true;
  return on_body();
}

session::next session::on_body() {
  auto& s = *scratch_;
  const auto head = s.parser->head_size();
  if (s.parser->chunked()) {
    std::size_t consumed = 0;
    const auto step =
        s.parser->read_chunks(s.in.data() + head, s.in.size() - head, consumed);
    s.in.cut(head, consumed);
    if (step == head_parser::step::refused)
      return refuse(s.parser->why(), std::string(s.parser->detail()));
    if (!hold_body(s.body.size()))
      return next::refused;
    if (step == head_parser::step::more) {
      if (s.in.size() - head > chunk_line_max)
        return refuse(refusal_kind::malformed, "chunk header is too long");
      views_stale_ = true;
      return next::more;
    }
  } else if (body_size_ != 0
             && !hold_body(std::min(s.in.size() - head, body_size_))) {
    return next::refused;
  } else if (s.in.size() < head + body_size_) {
    views_stale_ = true;
    return next::more;
  }
  in_body_ = false;
  wants_continue_ = false;
  if (std::exchange(views_stale_, false))
    renew_views();
  else
    place_body();
  if (const auto fine = check_params(s.request, call_.reads_forms()); !fine)
    return refuse(refusal_kind::malformed, fine.error().message);
  return next::ready;
}

bool session::hold_body(std::size_t bytes) {
  return call_.hold_body(bytes, [this]() -> const request& {
    if (views_stale_)
      place_views();
    return scratch_->request;
  });
}

/// Makes the request's views from the head's offsets. False: bad target.
bool session::place_views() {
  auto& s = *scratch_;
  auto& r = s.request;
  const char* begin = s.in.data();
  r.verb = s.head.verb;
  r.target = s.head.target.in(begin);
  r.peer_ip = place_.address();
  r.version = s.parser->is_http_1_0() ? "1.0" : "1.1";
  r.is_tls = stream_.is_tls();
  r.meta.trace = s.head.trace;
  r.headers.clear();
  r.path_values.clear();
  for (const auto& [name, value] : s.head.fields)
    r.headers.emplace_back(name.in(begin), value.in(begin));
  if (!is_ascii({begin, s.parser->head_size()}))
    repair_headers(r, s.repaired);
  return set_path(r, r.target, s.path);
}

void session::place_body() {
  auto& s = *scratch_;
  s.request.body =
      s.parser->chunked()
          ? std::string_view{s.body}
          : std::string_view{s.in.data() + s.parser->head_size(), body_size_};
}

/// Makes all views anew, what the router noted included, after the buffer
/// moved.
void session::renew_views() {
  place_views();
  worker_->core().dispatcher.find(scratch_->request);
  place_body();
}

session::next session::refuse(refusal_kind kind, std::string detail) {
  call_.refuse(kind, std::move(detail));
  return next::refused;
}

void session::set_read_deadline() {
  const auto& limits = worker_->core().settings.limits;
  const auto now = steady_clock::now();
  if (in_body_) {
    if (std::exchange(phase_, phase::body) != phase::body)
      body_until_ = now + limits.body_total_timeout;
    deadline_ = std::min(now + limits.body_timeout, body_until_);
  } else if (scratch_ && !scratch_->in.empty()) {
    if (std::exchange(phase_, phase::head) != phase::head)
      deadline_ = now + limits.head_timeout;
  } else {
    phase_ = phase::idle;
    deadline_ = now + limits.idle_timeout;
  }
}

/// Sends what is queued, then waits for bytes. False: the connection is over.
asio::awaitable<bool> session::fill() {
  if (in_body_ && std::exchange(wants_continue_, false))
    scratch_->out += "HTTP/1.1 100 Continue\r\n\r\n";
  if (scratch_ && !scratch_->out.empty()) {
    std::string_view none;
    if (send_some(none) != sent::all && !co_await send_rest(none))
      co_return false;
  }
  set_read_deadline();
  if (phase_ == phase::idle && scratch_)
    worker_->scratches().give(std::move(scratch_));
  bool waits = !stream_.has_pending();
  while (!ending_ || phase_ == phase::body) {
    if (std::exchange(waits, true)) {
      boost::system::error_code ec;
      co_await net::wait_for(stream_.socket(), tcp_socket::wait_read, ec);
      if (ec || timed_out_ || (ending_ && phase_ != phase::body))
        break;
    }
    const auto step = receive();
    if (step == net::io_step::done) {
      deadline_ = phase_ == phase::head ? deadline_ : io_time::max();
      co_return true;
    }
    if (step != net::io_step::wants_read)
      break;
  }
  co_return false;
}

/// One read.
net::io_step session::receive() {
  if (!scratch_)
    scratch_ = worker_->scratches().take();
  auto& in = scratch_->in;
  if (in_body_ && !scratch_->parser->chunked()) {
    const auto announced = scratch_->parser->head_size() + body_size_;
    if (in.room_size() == 0)
      in.reserve(next_body_capacity(in.size(), announced));
  } else if (in.room_size() == 0) {
    in.reserve(in.size() + in_buffer::block_size);
  }
  const auto [step, bytes] = stream_.read(in.room(), in.room_size());
  if (step == net::io_step::done)
    in.added(bytes);
  return step;
}

// -- answering
// -----------------------------------------------------------------

/// Answers the request that was read. False: the connection is over.
asio::awaitable<bool> session::answer() {
  auto& request = scratch_->request;
  if (call_.will_hold()) {
    // Nothing waits behind a held request. Its bytes move, so this comes before
    // anybody has read its parameters.
    if (!scratch_->out.empty() && !co_await flush())
      co_return false;
    shrink_to_request();
    if (ending_)
      set_gone();
  }
  worker_->core().settings.cors.trust_listed_origin(request);
  call_.check(request);
  phase_ = phase::handling;
  deadline_ = io_time::max();
  const auto r = co_await call_.answer(request, *this);
  if (const auto end = std::exchange(live_, live::none); end != live::none) {
    finish_request();
    co_return end == live::whole;
  }
  if (call_.is_delayed()) {
    // Not so what was answered before it.
    if (!scratch_->out.empty() && !co_await flush())
      co_return false;
    co_await call_.delay(*this);
  }
  const bool keep = keeps_alive();
  auto tail = queue(r, keep, steady_clock::now());
  finish_request();
  if (tail.empty() && keep
      && scratch_->out.size() < worker_->core().settings.limits.out_bytes_max)
    co_return true;
  if (send_some(tail) != sent::all && !co_await send_rest(tail, &r))
    co_return false;
  co_return keep;
}

bool session::keeps_alive() const {
  return scratch_->parser->keeps_alive() && !ending_ && !worker_->draining();
}

/// A held request keeps only its own bytes.
void session::shrink_to_request() {
  auto& s = *scratch_;
  s.out.shrink_to_fit();
  s.in.shrink();
  renew_views();
}

/// Appends the answer to the output; gives what must be sent behind it.
std::string_view session::queue(const response& r, bool keep, io_time now) {
  auto& s = *scratch_;
  const bool http_1_0 = s.parser && s.parser->is_http_1_0();
  return append_response(s.out, r,
                         {worker_->date(now), connection_line(keep, http_1_0),
                          s.head.verb == method::head});
}

void session::finish_request() {
  auto& s = *scratch_;
  s.in.consume(s.parser->head_size() + body_size_);
  s.next_request();
  call_.next();
  ++request_number_;
  on_gone({});
  bytes_behind_ = false;
  if (std::exchange(close_watched_, false)) {
    boost::system::error_code ignored;
    stream_.socket().cancel(ignored);
  }
}

/// Says why the request is refused and ends the connection: what follows in the
/// stream cannot be told apart from this request's rest.
asio::awaitable<void> session::reject() {
  auto& s = *scratch_;
  if (std::exchange(views_stale_, false))
    place_views();
  timed_out_ = false;
  s.request.peer_ip = place_.address(); // also if there was no head
  const auto r = call_.reject(s.request);
  const auto tail = queue(r, false, steady_clock::now());
  auto rest = tail;
  if (send_some(rest) == sent::all || co_await send_rest(rest, &r))
    co_await linger();
}

} // namespace muster::http
