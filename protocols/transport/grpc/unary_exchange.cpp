#include "protocols/transport/grpc/unary_exchange.hpp"

#include <array>
#include <exception>
#include <functional>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/worker_loop.hpp"

namespace muster::rpc {

namespace {

constexpr std::array<http2::field, 1> good_end{{{"grpc-status", "0"}}};

} // namespace

unary_exchange::unary_exchange(std::shared_ptr<server_core> core,
                               std::shared_ptr<call_scheduler> scheduler,
                               const unary_handler& handle, http2::stream& to,
                               coding of, bool has_deadline)
    : core_(std::move(core)), scheduler_(std::move(scheduler)),
      client_(call_scheduler::client_of(to)), handle_(handle),
      thread_(to.thread()), to_(&to), peer_(to.client()),
      certified_names_(to.certified_names()), head_(to.take_head()),
      reader_(of, core_->settings.message_bytes_max, core_->bytes,
              core_->shares, *peer_),
      has_deadline_(has_deadline) {
  reader_.leave_compressed();
}

template <class F>
void unary_exchange::post_to_connection(F f) {
  ++core_->posting;
  if (!core_->is_stopped)
    boost::asio::post(thread_, std::move(f));
  --core_->posting;
}

void unary_exchange::on_data(std::string_view bytes) {
  if (!to_)
    return;
  to_->release(bytes.size());
  while (to_ && !bytes.empty()) {
    if (has_request_)
      return stop_with(
          {errc::unimplemented,
           "a unary call must not have more than one request message"});
    auto found = reader_.next(bytes);
    if (found && !*found)
      return;
    auto kept = found ? reader_.keep(**found)
                      : result<std::string_view>(
                          std::unexpected(std::move(found.error())));
    if (!kept)
      return stop_with(kept.error());
    request_ = *kept;
    has_request_ = true;
  }
}

/// Wait for the end of the request, because clients that get an earlier
/// response reset some of their calls.
void unary_exchange::on_end() {
  if (!to_)
    return;
  if (!has_deadline_)
    to_->expire_never();
  if (!has_request_)
    return stop_with(
        {errc::unimplemented, "a unary call must have a request message"});
  is_small_ = is_small();
  if (!to_->has_calls_in_turn() && !is_probe())
    to_->note_call();
  if (core_->settings.overload.is_excess(to_->turn_delay()) && !is_probe())
    return resume(true);
  arrival_ = scheduler_->note_arrival(*client_, is_small_);
  is_running_ = scheduler_->try_start(*client_);
  if (is_running_ || is_probe())
    return start();
  if (!scheduler_->push(client_, shared_from_this(), to_->turn_began()))
    resume(true);
}

bool unary_exchange::is_probe() const {
  return is_small_ && handle_.is_probe != nullptr && handle_.is_probe(request_);
}

void unary_exchange::resume(bool is_refused) {
  is_running_ = !is_refused;
  is_excess_ = is_refused;
  // A write that its client has abandoned must not overwrite a later one.
  if (!to_)
    return leave_scheduler();
  try {
    start();
  } catch (const std::exception&) {
    leave_scheduler();
    stop_with({errc::internal, "internal error"});
  }
}

void unary_exchange::start() {
  has_permit_ = core_->calls.take();
  if (!has_permit_ && !is_probe()) {
    leave_scheduler();
    return stop_with({errc::resource_exhausted, "too many calls at a time"});
  }
  if (is_small_)
    return handle({});
  common::io_pool::spawn_here(
      [me = shared_from_this()] { return me->handle_large(); });
}

void unary_exchange::leave_scheduler() {
  if (std::exchange(is_running_, false))
    scheduler_->finish(client_);
  if (const auto arrival = std::exchange(arrival_, std::nullopt))
    scheduler_->note_response(*client_, *arrival);
}

void unary_exchange::mark_delayed() {
  if (std::exchange(has_permit_, false))
    core_->calls.give();
  if (thread_.running_in_this_thread())
    leave_scheduler();
  else
    post_to_connection([me = shared_from_this()] { me->leave_scheduler(); });
}

/// Inflates the request if it is small.
bool unary_exchange::is_small() {
  if (request_.size() > common::large_input_bytes)
    return false;
  if (!reader_.is_compressed())
    return true;
  const auto inflated = reader_.decompress(request_, common::large_input_bytes);
  if (inflated)
    request_ = *inflated;
  return inflated.has_value();
}

void unary_exchange::handle(const result<void>& is_ready) {
  self_ = shared_from_this();
  if (is_ready)
    handle_.run(*this);
  else
    fail(is_ready.error());
}

boost::asio::awaitable<void> unary_exchange::handle_large() {
  std::function<boost::asio::awaitable<void>()> task =
      [this]() -> boost::asio::awaitable<void> {
    result<std::string_view> whole = request_;
    // A write that its client has abandoned must not overwrite a later one.
    if (over_)
      whole = muster::fail(errc::deadline_exceeded, "deadline exceeded");
    else if (reader_.is_compressed())
      whole = reader_.decompress(request_, core_->settings.message_bytes_max);
    if (!whole)
      co_return handle(std::unexpected(whole.error()));
    request_ = *whole;
    handle({});
  };
  const auto address = std::string_view(*peer_).substr(0, peer_->rfind(':'));
  const auto ran =
      co_await common::run_in_worker_loop(std::move(task), address);
  if (!ran)
    handle(ran);
}

void unary_exchange::on_expired() {
  stop_with({errc::deadline_exceeded, "deadline exceeded"});
}

/// Responds in place of the product, which may not have seen the call.
void unary_exchange::stop_with(const error& status) {
  if (auto* to = std::exchange(to_, nullptr))
    refuse(*to, status);
}

template <class F>
void unary_exchange::answer(F f) {
  if (std::exchange(has_permit_, false))
    core_->calls.give();
  const auto me = std::move(self_);
  if (thread_.running_in_this_thread()) {
    leave_scheduler();
    if (auto* to = std::exchange(to_, nullptr))
      f(*to);
    return;
  }
  post_to_connection([me, f = std::move(f)]() mutable {
    me->leave_scheduler();
    if (auto* to = std::exchange(me->to_, nullptr))
      f(*to);
  });
}

void unary_exchange::finish(message response) {
  answer([response = std::move(response),
          more = std::move(metadata_)](http2::stream& to) mutable {
    if (more)
      respond(to, more->head);
    else
      to.respond(ok_response_headers);
    write_message(to.body(), std::move(response));
    if (more)
      finish_with(to, {errc::ok, {}}, more->end);
    else
      to.finish(good_end);
  });
}

void unary_exchange::fail(error status) {
  answer([status = std::move(status), more = std::move(metadata_)](
             http2::stream& to) { refuse(to, status, "200", more.get()); });
}

} // namespace muster::rpc
