#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "protocols/transport/grpc/call_scheduler.hpp"
#include "protocols/transport/grpc/core.hpp"
#include "protocols/transport/grpc/framing.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

/// One unary gRPC call. It reads the message, passes it to the handler once the
/// client has ended the request and the scheduler lets it start, and sends the
/// response. The HTTP/2 stream owns it, and it keeps itself alive while the
/// handler runs. The handler receives a large message on a worker loop.
class unary_exchange final
    : public unary_call,
      public http2::exchange,
      public std::enable_shared_from_this<unary_exchange> {
public:
  unary_exchange(std::shared_ptr<server_core> core,
                 std::shared_ptr<call_scheduler> scheduler,
                 const unary_handler& handle, http2::stream& to, coding of,
                 bool has_deadline);

  /// Continues a call that was queued.
  void resume(bool is_refused);

  std::string_view peer() const noexcept override { return *peer_; }
  name_list certified_names() const override { return certified_names_; }
  std::string_view header(std::string_view name) const override {
    return head_.find(name);
  }
  void each_header(
      const std::function<void(std::string_view, std::string_view)>& each)
      const override {
    head_.each([&](const http2::field& one) {
      each(one.name, one.value);
      return true;
    });
  }
  std::string_view request() const noexcept override { return request_; }
  bool is_excess() const noexcept override { return is_excess_; }
  void mark_delayed() override;
  void add_header(std::string_view name, std::string_view value) override {
    metadata().head.add(name, value);
  }
  void add_trailer(std::string_view name, std::string_view value) override {
    metadata().end.add(name, value);
  }
  void finish(message response) override;
  void fail(error status) override;

private:
  void on_data(std::string_view bytes) override;
  void on_end() override;
  void on_expired() override;
  void on_close(http2::reset_code) override {
    to_ = nullptr;
    over_ = true;
  }

  response_metadata& metadata() {
    if (!metadata_)
      metadata_ = std::make_unique<response_metadata>();
    return *metadata_;
  }
  bool is_small();
  bool is_probe() const;
  void start();
  void leave_scheduler();
  void handle(const result<void>& is_ready);
  boost::asio::awaitable<void> handle_large();
  void stop_with(const error& status);
  /// Runs `f()` on the connection's thread, unless the server has stopped.
  template <class F>
  void post_to_connection(F f);
  /// Runs `f(*to_)` on the connection's thread, if the stream still exists.
  template <class F>
  void answer(F f);

  const std::shared_ptr<server_core> core_;
  const std::shared_ptr<call_scheduler> scheduler_;
  const call_scheduler::client_ptr client_;
  const unary_handler& handle_;
  const net::executor thread_;
  http2::stream* to_; ///< only for that thread; null once nothing can be sent
  const std::shared_ptr<const std::string> peer_;
  const name_list certified_names_;
  const http2::field_list head_;
  message_reader reader_;
  std::string_view request_;                           ///< in `reader_`
  std::optional<common::call_window::ticket> arrival_; ///< until the response
  bool has_request_ = false;
  const bool has_deadline_;
  bool is_excess_ = false;
  bool is_small_ = false;
  bool is_running_ = false;       ///< the scheduler counts it as in progress
  bool has_permit_ = false;       ///< of `server_core::calls`
  std::atomic<bool> over_{false}; ///< nobody waits for a response
  std::unique_ptr<response_metadata> metadata_; ///< most responses have none
  std::shared_ptr<unary_exchange> self_;
};

} // namespace muster::rpc
