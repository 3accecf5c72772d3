#include "protocols/frontend/http/local_client.hpp"

#include <functional>
#include <list>
#include <string>

#include <boost/asio/post.hpp>

#include "protocols/frontend/http/params_check.hpp"
#include "protocols/frontend/http/request_call.hpp"

namespace muster::http {

namespace {

/// Takes the place of a connection for one request.
class local_exchange final : public requester, private body_writer {
public:
  local_exchange(std::shared_ptr<worker> home, request message,
                 std::size_t response_bytes_max)
      : home_(std::move(home)), request_(std::move(message)), call_(*home_),
        response_bytes_max_(response_bytes_max) {}

  asio::awaitable<result<response>> run() {
    const auto slot = home_->core().guests->take(std::string(request_.peer_ip));
    if (!slot)
      call_.refuse(common::refusal_kind::busy, "too many connections");
    if (!slot || !read())
      co_return call_.reject(request_);
    call_.check(request_);
    auto out = co_await call_.answer(request_, *this);
    if (call_.is_delayed())
      co_await call_.delay(*this);
    if (std::exchange(out.live, nullptr))
      out.body = std::move(streamed_);
    if (out.body_view().size() > response_bytes_max_)
      co_return fail(errc::resource_exhausted, "the response is too large");
    co_return out;
  }

  void cancel() { set_gone(); }

private:
  /// Returns false if the request is rejected.
  bool read() {
    using kind = common::refusal_kind;
    repair_headers(request_, repaired_headers_);
    if (request_.target.size() > home_->core().settings.limits.head_bytes_max)
      return call_.refuse(kind::target_too_long, "request line is too long");
    if (!set_path(request_, request_.target, path_))
      return call_.refuse(kind::malformed, "request target is malformed");
    if (!call_.find(request_))
      return false;
    if (request_.body.size() > call_.body_bytes_max())
      return call_.refuse(kind::body_too_large, "body is too large");
    if (const auto valid = check_params(request_, call_.reads_forms()); !valid)
      return call_.refuse(kind::malformed, valid.error().message);
    return call_.hold_body(request_.body.size(),
                           [this]() -> const request& { return request_; });
  }

  asio::awaitable<void> send_live(const response& head) override {
    body_writer& collector = *this;
    if (head.live->body)
      co_await head.live->body(collector);
  }

  asio::awaitable<bool> write(std::string_view bytes) override {
    streamed_ += bytes;
    co_return streamed_.size() <= response_bytes_max_;
  }

  void watch_close() override {}

  const std::shared_ptr<worker> home_;
  request request_;
  std::string path_;
  std::list<std::string> repaired_headers_;
  request_call call_;
  const std::size_t response_bytes_max_;
  std::string streamed_;
};

} // namespace

std::shared_ptr<worker> local_client::worker_of_this_thread() const {
  for (std::size_t i = 0; i < workers_.size(); ++i)
    if (pool_->io(i).get_executor().running_in_this_thread())
      return workers_[i].lock();
  return nullptr;
}

asio::awaitable<result<response>>
local_client::send(request message, const options& limits) const {
  const auto home = worker_of_this_thread();
  if (!home || draining_.stop_requested())
    co_return fail(errc::unavailable, "the port is closed");
  const auto exchange = std::make_shared<local_exchange>(
      home, std::move(message), limits.response_bytes_max);
  // Any thread may call this, also after the exchange has ended.
  const std::function<void()> cancel =
      [io = &home->io(), weak = std::weak_ptr<local_exchange>(exchange)] {
        asio::post(*io, [weak] {
          if (const auto running = weak.lock())
            running->cancel();
        });
      };
  using stop_callback = std::stop_callback<std::function<void()>>;
  const stop_callback on_stop(limits.stop, cancel);
  const stop_callback on_drain(draining_, cancel);
  net::timer deadline(home->io().get_executor(), limits.timeout);
  deadline.async_wait([cancel](const boost::system::error_code& aborted) {
    if (!aborted)
      cancel();
  });
  auto out = co_await exchange->run();
  co_return out;
}

} // namespace muster::http
