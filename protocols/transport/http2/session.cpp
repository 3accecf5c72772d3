#include "protocols/transport/http2/session.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/transport/http2/callbacks.hpp"

namespace muster::http2 {

namespace asio = boost::asio;
using net::io_step;
using net::io_time;

namespace {

/// A client that sends continuously yields to other connections after this many
/// reads.
constexpr int reads_max = 8;
/// The maximum number of buffers per system call.
constexpr std::size_t pieces_max = 64;
/// How long input is drained before closing. Closing with unread input would
/// destroy the last responses in transit.
constexpr milliseconds linger_time{1'000};
/// How long to wait for the client to acknowledge the ping between the GOAWAYs.
constexpr milliseconds notice_time{1'000};
/// More late input than this is dropped. Less is passed to the handlers, which
/// can refuse it in their protocol's way and still answer a health check.
constexpr std::size_t refused_bytes_max = 2'048;
/// On a busy loop, more input than this waits even if no calls are expected.
constexpr std::size_t probe_bytes_max = 512;
/// The number of early pings that are tolerated, as in gRPC.
constexpr unsigned early_pings_max = 2;

io_time clock_now() {
  return std::chrono::steady_clock::now();
}

/// The age up to which a late turn serves calls. It is half of the SDKs'
/// timeout, because the calls also need time to be executed.
milliseconds served_age(const common::overload_rules& rules) {
  return rules.max_wait + rules.turn_margin / 2;
}

} // namespace

session::session(std::shared_ptr<worker> home, net::byte_stream to,
                 std::string name, net::admission::place place)
    : place_(std::move(place)), home_(std::move(home)),
      name_(std::make_shared<const std::string>(std::move(name))),
      certified_names_(to.certified_names()), to_(std::move(to)),
      timer_(to_.socket().get_executor()),
      turns_(
          common::fair_turns::of_loop(to_.socket().get_executor().context())),
      resets_(home_->settings.resets),
      control_frames_(home_->settings.control_frames), now_(clock_now()),
      last_received_(now_), idle_(now_),
      unsent_(home_->settings.send_budget.get(), [this] { on_evicted(); }) {}

session::~session() {
  nghttp2_session_del(h2_);
}

void session::start(std::string_view instead, std::string_view received) {
  instead_ = instead;
  h2_ = callbacks::make_session(*this);
  listed_ = home_->sessions_.insert(home_->sessions_.end(), shared_from_this());
  close_at_ = now_ + home_->settings.start_timeout;
  wake_at(close_at_);
  if (!received.empty()) {
    begin_turn();
    take(received);
    end_turn();
  }
  if (phase_ != phase::closed)
    wait_readable();
}

// -- turns --------------------------------------------------------------------

void session::begin_turn() {
  in_turn_ = true;
  now_ = clock_now();
}

void session::end_turn() {
  write_all();
  unsent_.update(
      phase_ == phase::closed ? 0 : held_ + out_.held(),
      [this](common::unsent_memory& into) { describe_unsent(into); });
  in_turn_ = false;
  notify_exchanges();
}

void session::wait_readable() {
  if (to_.has_pending()) {
    asio::post(to_.socket().get_executor(),
               [me = shared_from_this()] { me->on_readable(); });
    return;
  }
  to_.socket().async_wait(net::tcp_socket::wait_read,
                          [me = shared_from_this()](const auto& ec) {
                            if (!ec)
                              me->on_readable();
                          });
}

void session::on_readable() {
  if (phase_ == phase::closed)
    return;
  const auto now = clock_now();
  const auto silence = now - last_received_;
  // Input that prevents `close_at_` must not wait.
  if (!turns_.note_arrival() || close_at_ != io_time::max())
    return read_in_turn(silence, {});
  const bool expects_calls = pattern_.expects_calls(silence);
  if (!expects_calls && to_.unread_bytes() <= probe_bytes_max)
    return read_in_turn(silence, {});
  has_unread_input_ = true;
  pinging_ = false;
  last_received_ = now;
  backlog_.begin(now);
  wake_at(std::min(now + home_->settings.overload.unread_input_notice,
                   backlog_.next_sample()));
  const std::string_view name = *name_;
  // The owner's handlers identify the connection by its name too.
  const auto address = name.substr(0, name.rfind(':'));
  const auto owner = expects_calls
                         ? common::turn_owner_of(address, name_.get())
                         : common::input_owner_of(address, name_.get());
  turns_.add(owner, [me = shared_from_this(), silence](const auto& delay) {
    if (me->phase_ != phase::closed)
      me->read_in_turn(silence, delay);
  });
}

void session::read_in_turn(call_pattern::duration silence,
                           const common::turn_delay& delay) {
  begin_turn();
  delay_ = delay;
  has_calls_in_turn_ = false;
  if (std::exchange(has_unread_input_, false)
      && home_->settings.overload.is_excess(delay))
    measure_late_input();
  backlog_.clear();
  read_all();
  late_bytes_ = 0;
  drops_requests_ = false;
  pattern_.note_read(silence, has_calls_in_turn_);
  end_turn();
  if (phase_ != phase::closed)
    wait_readable();
}

void session::wait_writable() {
  to_.socket().async_wait(net::tcp_socket::wait_write,
                          [me = shared_from_this()](const auto& ec) {
                            if (!ec)
                              me->on_writable();
                          });
}

void session::on_writable() {
  blocked_ = false;
  begin_turn();
  end_turn();
}

/// Sends at the end of this turn, or else in a new turn after the thread's
/// queued work, which may produce more output for this client.
void session::send_soon() {
  if (!in_turn_)
    post_turn();
}

void session::post_turn() {
  if (phase_ == phase::closed || std::exchange(turn_due_, true))
    return;
  asio::post(to_.socket().get_executor(), [me = shared_from_this()] {
    me->turn_due_ = false;
    me->begin_turn();
    me->end_turn();
  });
}

void session::measure_late_input() {
  backlog_.note(now_, to_.unread_bytes());
  late_bytes_ =
      backlog_.bytes_before(now_ - served_age(home_->settings.overload));
  drops_requests_ = late_bytes_ > refused_bytes_max;
  if (late_bytes_ == 0)
    delay_ = {};
}

/// The callers of the remaining bytes are still waiting, so they are served.
void session::take_late_part(std::string_view& bytes) {
  const auto late = bytes.substr(0, late_bytes_);
  take(late);
  bytes.remove_prefix(late.size());
  late_bytes_ -= late.size();
  if (late_bytes_ > 0)
    return;
  drops_requests_ = false;
  delay_ = {};
}

void session::drop_request(std::int32_t id) {
  nghttp2_submit_rst_stream(h2_, NGHTTP2_FLAG_NONE, id,
                            NGHTTP2_ENHANCE_YOUR_CALM);
  ++unsent_drops_;
  has_calls_in_turn_ = true;
  if (home_->settings.on_dropped)
    home_->settings.on_dropped(*name_);
}

void session::read_all() {
  auto& in = home_->in_;
  for (int i = 0; i < reads_max; ++i) {
    const auto got = to_.read(in.data(), in.size());
    if (got.step == io_step::wants_read || got.step == io_step::wants_write)
      return;
    if (got.step != io_step::done)
      return close();
    last_received_ = now_;
    if (std::exchange(pinging_, false))
      wake_at(last_received_ + home_->settings.ping_every);
    std::string_view bytes{in.data(), got.bytes};
    if (phase_ == phase::open && late_bytes_ > 0)
      take_late_part(bytes);
    if (phase_ != phase::lingering && phase_ != phase::closed)
      take(bytes);
    if (phase_ == phase::closed
        || (got.bytes < in.size() && !to_.has_pending()))
      return;
  }
}

void session::take(std::string_view bytes) {
  if (phase_ == phase::greeting) {
    preface_bytes_ += bytes.size();
    if (preface_bytes_ >= NGHTTP2_CLIENT_MAGIC_LEN) {
      phase_ = phase::open;
      idle_ = now_;
      wake_at(
          std::min(last_received_ + home_->settings.ping_every, check_idle()));
    }
  }
  auto dropped =
      filter_.take(bytes, [this](std::string_view some) { parse(some); });
  for (; dropped > 0 && phase_ == phase::open; --dropped)
    count_reset();
}

void session::parse(std::string_view bytes) {
  if (phase_ == phase::lingering || phase_ == phase::closed)
    return;
  const auto used = nghttp2_session_mem_recv(
      h2_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (used >= 0)
    return;
  if (used != NGHTTP2_ERR_BAD_CLIENT_MAGIC || instead_.empty())
    return close();
  out_.add(instead_);
  if (write_out())
    linger();
  else
    close();
}

// -- writing ------------------------------------------------------------------

void session::write_all() {
  if (phase_ != phase::open)
    return;
  if (out_.empty())
    std::swap(out_, home_->out_);
  while (!blocked_ && phase_ == phase::open) {
    make_frames();
    const auto is_full = out_.size() >= home_->settings.out_bytes_max;
    if (!write_out() || !is_full)
      break;
    // A large response yields to other connections. A GOAWAY must not wait.
    if (!draining_ && !leaving_) {
      post_turn();
      break;
    }
  }
  if (!out_.empty())
    return;
  std::swap(out_, home_->out_);
  if (phase_ == phase::open
      && (leaving_
          || (nghttp2_session_want_read(h2_) == 0
              && nghttp2_session_want_write(h2_) == 0)))
    linger();
}

void session::make_frames() {
  while (out_.size() < home_->settings.out_bytes_max) {
    const std::uint8_t* bytes = nullptr;
    const bool has_drops = unsent_drops_ > 0;
    const auto size = nghttp2_session_mem_send(h2_, &bytes);
    if (size < 0)
      return close();
    if (size == 0)
      return release_resets();
    const std::string_view frame(reinterpret_cast<const char*>(bytes),
                                 static_cast<std::size_t>(size));
    if (has_drops && delayed_resets::is_refusal(frame))
      delayed_resets_.add(frame, now_ + served_age(home_->settings.overload));
    else
      out_.add(frame);
  }
}

/// Call it only when nghttp2 has nothing to send, so that no frame is split.
void session::release_resets() {
  if (delayed_resets_.due() <= now_ || draining_ || leaving_)
    out_.add(delayed_resets_.take());
  else
    wake_at(delayed_resets_.due());
}

/// Returns false if some output is still unsent.
bool session::write_out() {
  std::array<iovec, pieces_max> pieces;
  while (!out_.empty()) {
    const auto put = to_.write(std::span(pieces).first(out_.peek(pieces)));
    if (put.step == io_step::done) {
      out_.drop(put.bytes);
      unsent_.sent(put.bytes);
      continue;
    }
    if (put.step == io_step::wants_write) {
      blocked_ = true;
      stuck_ = now_;
      wake_at(now_ + home_->settings.write_timeout);
      wait_writable();
    } else if (put.step != io_step::wants_read) {
      close();
    }
    return false;
  }
  return true;
}

// -- the budget of unsent responses -------------------------------------------

/// One connection may hold half of the budget, or a single response of any
/// size. Beyond that its new large responses are reset, so that a client that
/// asks for too much at once still gets the earlier ones.
void session::on_queued(stream& target) {
  const auto before = target.held_;
  recount(target);
  auto* budget = home_->settings.send_budget.get();
  if (budget == nullptr || held_ <= budget->max() / 2
      || target.held_ <= before + common::send_budget::small_bytes_max
      || held_ - target.held_ <= common::send_budget::small_bytes_max)
    return;
  common::unsent_memory exact; // counts a shared response once
  describe_unsent(exact);
  common::unsent_memory own;
  target.body_.describe(own);
  if (exact.total() <= std::max(budget->max() / 2, own.total() + out_.size()))
    return;
  budget->count_eviction();
  target.dropped_ = true;
  target.body_ = byte_queue();
  recount(target);
  target.reset(reset_code::enhance_your_calm);
}

void session::recount(stream& target) noexcept {
  held_ -= target.held_;
  target.held_ = target.closed_ ? 0 : target.body_.held();
  held_ += target.held_;
}

void session::describe_unsent(common::unsent_memory& into) const {
  out_.describe(into);
  for (const auto& one : streams_)
    one->body_.describe(into);
}

/// Called on any thread.
void session::on_evicted() {
  asio::post(to_.socket().get_executor(), [weak = weak_from_this()] {
    const auto me = weak.lock();
    if (!me)
      return;
    // A reset also frees the socket's buffer.
    me->to_.reset_on_close();
    me->abort();
  });
}

// -- streams ------------------------------------------------------------------

stream& session::open_stream(std::int32_t id) {
  auto& one = *streams_.emplace_back(std::make_unique<stream>(*this, id));
  one.place_ = streams_.size() - 1;
  return one;
}

/// The stream's owner is notified after this turn, so that it can do things
/// that are not allowed inside an nghttp2 callback.
void session::end_stream(stream& target, reset_code why) {
  target.closed_ = true;
  target.closed_with_ = why;
  recount(target);
  auto& place = streams_[target.place_];
  ended_.push_back(std::move(place));
  if (&place != &streams_.back()) {
    place = std::move(streams_.back());
    place->place_ = target.place_;
  }
  streams_.pop_back();
  if (streams_.empty()) {
    idle_ = now_;
    wake_at(check_idle());
  }
}

void session::end_streams() {
  while (!streams_.empty())
    end_stream(*streams_.back(), reset_code::cancel);
}

void session::notify_exchanges() {
  for (std::size_t i = 0; i < sent_.size(); ++i)
    if (auto* one = static_cast<stream*>(
            nghttp2_session_get_stream_user_data(h2_, sent_[i]));
        one != nullptr && !one->closed_ && one->owner_)
      one->owner_->on_sent();
  sent_.clear();
  if (ended_.empty())
    return;
  std::swap(notifying_, ended_);
  for (auto& one : notifying_)
    if (one->owner_)
      one->owner_->on_close(one->closed_with_);
  notifying_.clear();
}

// -- shutdown ----------------------------------------------------------------

void session::drain() {
  if (phase_ == phase::greeting)
    return abort();
  if (phase_ != phase::open || std::exchange(draining_, true))
    return;
  // Streams that have already ended must reach the client before the GOAWAY.
  begin_turn();
  write_all();
  if (phase_ == phase::open) {
    nghttp2_submit_shutdown_notice(h2_);
    refuse_at_ = now_ + notice_time;
    wake_at(refuse_at_);
    for (const auto& one : streams_)
      if (one->owner_)
        one->owner_->on_drain();
  }
  end_turn();
}

/// Runs when the client has acknowledged the first GOAWAY, or has timed out.
void session::refuse_streams() {
  refuse_at_ = io_time::max();
  nghttp2_submit_goaway(h2_, NGHTTP2_FLAG_NONE,
                        nghttp2_session_get_last_proc_stream_id(h2_),
                        NGHTTP2_NO_ERROR, nullptr, 0);
}

void session::abort() {
  begin_turn();
  close();
  end_turn();
}

void session::send_goaway(reset_code why, std::string_view text) {
  if (std::exchange(leaving_, true))
    return;
  nghttp2_submit_goaway(
      h2_, NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(h2_),
      static_cast<std::uint32_t>(why),
      reinterpret_cast<const std::uint8_t*>(text.data()), text.size());
  send_soon();
}

void session::linger() {
  phase_ = phase::lingering;
  end_streams();
  to_.end();
  close_at_ = now_ + linger_time;
  wake_at(close_at_);
}

void session::close() {
  if (std::exchange(phase_, phase::closed) == phase::closed)
    return;
  end_streams();
  boost::system::error_code ignored;
  to_.socket().close(ignored);
  timer_.cancel();
  home_->sessions_.erase(listed_);
}

// -- limits and timers -------------------------------------------------------

void session::count_reset() {
  if (!resets_.take(home_->settings.resets, now_))
    send_goaway(reset_code::enhance_your_calm, "too_many_resets");
}

void session::on_ping() {
  const auto& s = home_->settings;
  const auto early = now_ - pinged_ < s.client_ping_min;
  pinged_ = now_;
  if ((early && ++early_pings_ > early_pings_max)
      || !control_frames_.take(s.control_frames, now_))
    send_goaway(reset_code::enhance_your_calm, "too_many_pings");
}

void session::on_settings(bool confirmed) {
  if (confirmed)
    close_at_ = io_time::max();
  else if (!control_frames_.take(home_->settings.control_frames, now_))
    send_goaway(reset_code::enhance_your_calm, "too_many_settings");
}

/// Sending part of a response resets the ping limits.
void session::on_response_sent() {
  early_pings_ = 0;
  pinged_ = {};
  control_frames_.renew(home_->settings.control_frames);
}

/// The timer is rearmed only for an earlier time. If it fires too early, it
/// finds the next deadline itself.
void session::wake_at(io_time when) {
  if (when >= armed_ || phase_ == phase::closed)
    return;
  armed_ = when;
  timer_.expires_at(when);
  timer_.async_wait([me = shared_from_this()](const auto& ec) {
    if (!ec)
      me->on_time();
  });
}

void session::on_time() {
  if (phase_ == phase::closed)
    return;
  begin_turn();
  armed_ = io_time::max();
  auto next = close_at_;
  if (blocked_)
    next = std::min(next, stuck_ + home_->settings.write_timeout);
  if (next <= now_) {
    close();
  } else if (phase_ == phase::open) {
    next = std::min({next, check_client(), check_idle(), check_streams()});
  }
  end_turn();
  wake_at(next);
}

/// Pings a client after a long silence. Returns the time of the next check.
io_time session::check_client() {
  const auto& s = home_->settings;
  if (refuse_at_ <= now_)
    refuse_streams();
  if (has_unread_input_)
    return std::min(check_unread_input(), refuse_at_);
  auto due = last_received_ + s.ping_every;
  if (pinging_)
    due += s.ping_timeout;
  if (due <= now_ && pinging_) {
    close();
  } else if (due <= now_) {
    pinging_ = true;
    nghttp2_submit_ping(h2_, NGHTTP2_FLAG_NONE, nullptr);
    due += s.ping_timeout;
  }
  return std::min(due, refuse_at_);
}

io_time session::check_unread_input() {
  if (backlog_.next_sample() <= now_)
    backlog_.note(now_, to_.unread_bytes());
  const auto interval = home_->settings.overload.unread_input_notice;
  if (last_received_ + interval <= now_) {
    last_received_ = now_;
    for (const auto& each : streams_)
      if (each->owner_)
        each->owner_->on_unread_input();
  }
  return std::min(last_received_ + interval, backlog_.next_sample());
}

/// Closes a connection that has had no request for a long time.
io_time session::check_idle() {
  const auto longest = home_->settings.idle_timeout;
  if (longest == milliseconds{0} || !streams_.empty() || leaving_)
    return io_time::max();
  if (idle_ + longest > now_)
    return idle_ + longest;
  send_goaway(reset_code::no_error, {});
  return io_time::max();
}

io_time session::check_streams() {
  auto next = io_time::max();
  for (std::size_t i = 0; i < streams_.size(); ++i) {
    auto& one = *streams_[i];
    if (one.expires_ <= now_) {
      one.expires_ = io_time::max();
      if (one.owner_)
        one.owner_->on_expired();
      else
        close(); // the only option in the middle of a header block
    }
    next = std::min(next, one.expires_);
  }
  return next;
}

// -- workers ------------------------------------------------------------------

void worker::drain() {
  for (const auto& each : std::list(sessions_))
    each->drain();
}

void worker::abort() {
  for (const auto& each : std::list(sessions_))
    each->abort();
}

} // namespace muster::http2
