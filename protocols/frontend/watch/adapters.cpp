#include "protocols/frontend/watch/adapters.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace muster::frontend {

using boost::asio::awaitable;

namespace {

/// The pump's side of a sink.
class transport_sink : public stream_sink {
public:
  /// Waits while an HTTP client is slow. False: the client has gone.
  virtual awaitable<bool> flush() = 0;
  /// When the sink itself needs another round.
  virtual steady_time due() const { return steady_time::max(); }
};

class grpc_sink final : public transport_sink {
public:
  grpc_sink(watcher& changes, rpc::stream& to) : changes_(changes), to_(to) {}
  ~grpc_sink() override { to_.when_writable({}); }
  grpc_sink(const grpc_sink&) = delete;
  grpc_sink& operator=(const grpc_sink&) = delete;

  bool offer(std::string message, std::string_view /*event*/) override {
    if (is_full())
      return false;
    if (to_.write({.text = std::move(message)}))
      return true;
    const auto until_stalled = to_.when_writable([this] {
      full_until_ = {};
      changes_.wake();
    });
    full_until_ = changes_.now() + std::max(until_stalled, milliseconds{1});
    return false;
  }
  bool is_full() const override {
    return full_until_ != steady_time{} && changes_.now() < full_until_;
  }
  steady_time due() const override { return due_; }

  awaitable<bool> flush() override {
    // A time that passed during the source's call is still due, once.
    due_ = full_until_ != steady_time{} ? full_until_ : steady_time::max();
    if (!is_full())
      full_until_ = {};
    co_return true;
  }

private:
  watcher& changes_;
  rpc::stream& to_;
  steady_time full_until_{};
  steady_time due_ = steady_time::max();
};

class websocket_sink final : public transport_sink {
public:
  explicit websocket_sink(http::websocket& to) : to_(to) {}

  bool offer(std::string message, std::string_view /*event*/) override {
    unsent_.push_back(std::move(message));
    return true;
  }
  awaitable<bool> flush() override {
    const auto messages = std::exchange(unsent_, {});
    for (const auto& one : messages) {
      const bool is_open = co_await to_.write(one);
      if (!is_open)
        co_return false;
    }
    co_return true;
  }

private:
  http::websocket& to_;
  std::vector<std::string> unsent_;
};

/// Source: https://html.spec.whatwg.org/multipage/server-sent-events.html
class sse_sink final : public transport_sink {
public:
  sse_sink(const watcher& changes, http::body_writer& to,
           std::optional<milliseconds> keep_alive)
      : changes_(changes), to_(to), keep_alive_(keep_alive),
        last_sent_(changes.now()) {}

  bool offer(std::string message, std::string_view event) override {
    if (!event.empty())
      unsent_.append("event: ").append(event).append("\n");
    // A line break ends a field, so each line of the message gets its own.
    unsent_.append("data: ");
    for (std::string_view rest = message;;) {
      const auto end = std::min(rest.find('\n'), rest.find('\r'));
      unsent_.append(rest.substr(0, end));
      if (end == std::string_view::npos)
        break;
      unsent_.append("\ndata: ");
      rest.remove_prefix(end + (rest.substr(end).starts_with("\r\n") ? 2 : 1));
    }
    unsent_.append("\n\n");
    return true;
  }
  awaitable<bool> flush() override {
    if (unsent_.empty() && changes_.now() >= due())
      unsent_ = ":\n\n";
    if (!unsent_.empty())
      last_sent_ = changes_.now();
    const auto text = std::exchange(unsent_, {});
    co_return co_await to_.write(text);
  }
  steady_time due() const override {
    return keep_alive_ ? last_sent_ + *keep_alive_ : steady_time::max();
  }

private:
  const watcher& changes_;
  http::body_writer& to_;
  const std::optional<milliseconds> keep_alive_;
  steady_time last_sent_;
  std::string unsent_;
};

awaitable<void> run_pump(watcher& changes, transport_sink& to,
                         http::client_link* client,
                         const stream_source& source) {
  for (;;) {
    const auto next = co_await source(to);
    const bool is_open = co_await to.flush();
    if (!is_open || !next || (client != nullptr && client->gone()))
      co_return;
    co_await changes.wait(std::min(*next, to.due()), client);
  }
}

} // namespace

awaitable<bool> long_poll(watcher& changes, http::client_link& client,
                          compare_step compare) {
  for (;;) {
    const auto until = co_await compare();
    if (!until)
      co_return true;
    if (changes.group().is_stopped())
      co_return false;
    const bool is_woken = co_await changes.wait(*until, &client);
    if (!is_woken || client.gone() || changes.now() >= *until)
      co_return false;
  }
}

awaitable<void> pump(watcher& changes, rpc::stream& to, stream_source source) {
  grpc_sink sink(changes, to);
  co_await run_pump(changes, sink, nullptr, source);
}

awaitable<void> pump(watcher& changes, http::websocket& to,
                     http::client_link& client, stream_source source) {
  websocket_sink sink(to);
  co_await run_pump(changes, sink, &client, source);
}

awaitable<void> pump(watcher& changes, http::body_writer& to,
                     http::client_link& client, stream_source source,
                     std::optional<milliseconds> keep_alive) {
  sse_sink sink(changes, to, keep_alive);
  co_await run_pump(changes, sink, &client, source);
}

http::response
sse_response(std::function<awaitable<void>(http::body_writer&)> body) {
  auto out = http::stream(200, "text/event-stream", std::move(body));
  // nginx would hold events back otherwise.
  out.headers.emplace_back("X-Accel-Buffering", "no");
  return out;
}

} // namespace muster::frontend
