#include "protocols/apis/k8s/client/follower.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/hash.hpp"
#include "protocols/outbound/client.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

/// The server sends a bookmark every minute, so a longer silence suggests that
/// the connection is lost.
constexpr milliseconds watch_silence_max{90'000};
constexpr milliseconds stable_watch_min{1'000};
constexpr std::size_t error_body_bytes_max = std::size_t{64} << 10U;

} // namespace

std::shared_ptr<follower>
follower::start(const boost::asio::any_io_executor& executor,
                std::shared_ptr<api_client> client, watched_objects objects,
                std::shared_ptr<object_store> into, listener callbacks) {
  auto out = std::make_shared<follower>(executor, std::move(client),
                                        std::move(objects), std::move(into),
                                        std::move(callbacks));
  boost::asio::co_spawn(executor, run(out), boost::asio::detached);
  return out;
}

follower::follower(const boost::asio::any_io_executor& executor,
                   std::shared_ptr<api_client> client, watched_objects objects,
                   std::shared_ptr<object_store> into, listener callbacks)
    : client_(std::move(client)), store_(std::move(into)),
      callbacks_(std::move(callbacks)),
      kind_(objects.path.substr(objects.path.rfind('/') + 1)),
      state_(std::move(objects), *store_,
             stable_hash(kind_, to_unix_ms(client_->time().wall()))),
      pause_(executor) {}

void follower::stop() {
  is_stopped_ = true;
  request_.request_stop();
  pause_.cancel();
}

void follower::list_again() {
  if (is_watch_open_)
    request_.request_stop();
}

awaitable<void> follower::run(std::shared_ptr<follower> self) {
  auto& state = self->state_;
  while (!self->is_stopped_) {
    self->request_ = {};
    const bool is_watch = state.is_watching();
    attempt done;
    try {
      auto step = is_watch ? self->watch() : self->list();
      done = co_await std::move(step);
    } catch (const std::exception& cause) {
      state.start_list();
      done.failure = cause.what();
    }
    self->is_watch_open_ = false;
    if (self->request_.stop_requested()) {
      state.start_list();
      continue;
    }
    if (done.failure.empty())
      continue;
    const auto delay = state.on_failure(done.status, done.retry_after);
    if (delay == milliseconds{0})
      continue;
    if (!self->failing_since_)
      self->failing_since_ = self->client_->time().steady();
    self->callbacks_.on_failure((is_watch ? "cannot watch " : "cannot list ")
                                + self->kind_ + ": " + done.failure);
    self->pause_.expires_after(delay);
    boost::system::error_code ignored;
    if (!self->is_stopped_)
      co_await self->pause_.async_wait(
          boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  }
}

awaitable<follower::attempt> follower::list() {
  auto request = state_.next_request();
  auto stop = request_.get_token();
  const auto page = co_await client_->send(std::move(request), std::move(stop));
  if (!page)
    co_return attempt{page.error().message};
  if (page->status != 200)
    co_return attempt{refusal_text(*page), page->status,
                      page->header("Retry-After")};
  result<void> read;
  std::function<void()> job = [&] { read = state_.read_page(page->body); };
  const auto ran = co_await client_->offload(std::move(job));
  if (!ran || !read)
    co_return attempt{(ran ? read : ran).error().message};
  if (state_.end_page() && !is_stopped_)
    callbacks_.on_change();
  co_return attempt{};
}

awaitable<follower::attempt> follower::watch() {
  auto request = state_.next_request();
  auto stop = request_.get_token();
  auto call = co_await client_->prepare(std::move(request), std::move(stop));
  if (!call)
    co_return attempt{call.error().message};
  outbound::http_stream stream(pause_.get_executor(), std::move(call->request),
                               std::move(call->options));
  if (const auto opened = co_await stream.open(); !opened)
    co_return attempt{opened.error().address + ": " + opened.error().detail};
  if (auto refusal = stream.head(); refusal.status != 200) {
    for (bool more = true; more;) {
      const auto got = co_await stream.read(refusal.body);
      more = got.value_or(0) != 0 && refusal.body.size() < error_body_bytes_max;
    }
    if (refusal.status == 401)
      client_->forget_credentials();
    co_return attempt{refusal_text(refusal), refusal.status,
                      refusal.header("Retry-After")};
  }
  is_watch_open_ = true;
  if (std::exchange(failing_since_, std::nullopt) && !is_stopped_)
    callbacks_.on_change();
  const auto began = client_->time().steady();
  for (std::string received;;) {
    stream.expires_after(watch_silence_max);
    const auto got = co_await stream.read(received);
    if (is_stopped_)
      co_return attempt{};
    const bool is_stable = client_->time().steady() - began >= stable_watch_min;
    if (is_stable)
      state_.on_stable();
    auto events = state_.read_events(received);
    if (events.has_changes)
      callbacks_.on_change();
    if (!events.failure.empty())
      co_return attempt{std::move(events.failure), events.status};
    if (!got && got.error().what != outbound::failure::kind::timeout)
      co_return attempt{got.error().address + ": " + got.error().detail};
    if (got.value_or(0) == 0)
      co_return attempt{is_stable ? "" : "the server ended the watch at once"};
  }
}

} // namespace muster::k8s
