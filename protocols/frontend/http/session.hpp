#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>
#include <boost/intrusive/list_hook.hpp>

#include "protocols/base/limits/send_budget.hpp"
#include "protocols/frontend/http/request_call.hpp"
#include "protocols/frontend/http/worker.hpp"
#include "protocols/transport/net/byte_stream.hpp"

/// One connection.
namespace muster::http {

/// Reads requests, calls their handlers one after the other, writes the answers
/// in that order, those of pipelined requests together. Owned by its coroutine;
/// its worker knows it by a list.
///
/// While nothing is to be read or sent it has no buffers: it waits for the
/// socket to become readable and takes a scratch from the pool then.
class session final : public requester,
                      public std::enable_shared_from_this<session>,
                      public boost::intrusive::list_base_hook<> {
public:
  session(std::shared_ptr<worker> home, tcp_socket socket,
          net::admission::place place);
  ~session() override;

  asio::awaitable<void> run();

  /// By the worker's sweeper.
  void sweep(io_time now);
  /// Close if idle, else after the request in work.
  void drain();
  void abort();

protected:
  void watch_close() override;
  bool has_closed() override;

private:
  enum class phase : std::uint8_t { idle, head, body, handling, writing };
  enum class next : std::uint8_t { more, ready, refused, http2 };
  enum class sent : std::uint8_t { all, some, broken };
  /// What became of an answer that is made while it is sent.
  enum class live : std::uint8_t { none, whole, over };
  class parts_writer;

  asio::awaitable<bool> greet();
  void go_on_by_http2();

  // Reading. `advance` parses what is there; `fill` gets more.
  next advance();
  next on_head();
  next on_body();
  bool hold_body(std::size_t bytes);
  bool place_views();
  void place_body();
  void renew_views();
  next refuse(common::refusal_kind kind, std::string detail);
  asio::awaitable<bool> fill();
  void set_read_deadline();
  net::io_step receive();

  // Answering.
  asio::awaitable<bool> answer();
  bool keeps_alive() const;
  asio::awaitable<void> send_live(const response& r) override;
  asio::awaitable<bool> send_parts(const response& r);
  asio::awaitable<bool> flush();
  void shrink_to_request();
  std::string_view queue(const response& r, bool keep, io_time now);
  void finish_request();
  asio::awaitable<void> reject();

  // Writing.
  sent send_some(std::string_view& tail);
  asio::awaitable<bool> send_rest(std::string_view tail,
                                  const response* tail_of = nullptr);
  void charge_unsent(const response* tail_of);
  void on_evicted();
  asio::awaitable<void> linger();

  void look_for_close();
  bool closed_by_peer();

  net::admission::place place_; ///< given back last
  std::shared_ptr<worker> worker_;
  net::byte_stream stream_;
  std::unique_ptr<scratch> scratch_;
  io_time deadline_ = io_time::max();
  io_time body_until_{};
  request_call call_;         ///< of the request being read or answered
  std::size_t body_size_ = 0; ///< by Content-Length
  std::size_t out_sent_ = 0;
  std::uint32_t request_number_ = 0;
  phase phase_ = phase::idle;
  live live_ = live::none;
  bool cut_off_ = false;     ///< in the middle of an answer
  bool talks_ = false;       ///< as a WebSocket, which sees itself who closes
  bool in_body_ = false;     ///< head read, body not
  bool views_stale_ = false; ///< the buffer moved since they were made
  bool wants_continue_ = false;
  bool timed_out_ = false;
  bool ending_ = false;
  bool close_watched_ = false;
  bool bytes_behind_ = false; ///< pipelined bytes hide the client's close
  /// Last, because other threads may call `on_evicted` until it is destroyed.
  common::send_budget::claim unsent_;
};

} // namespace muster::http
