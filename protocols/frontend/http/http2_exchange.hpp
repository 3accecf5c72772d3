#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/frontend/http/request_call.hpp"
#include "protocols/transport/http2/stream.hpp"
#include "protocols/transport/http2/worker.hpp"

namespace muster::http {

/// Derives the limits of HTTP/2 sessions from the server's settings.
http2::session_settings http2_settings(const server_settings& server);

/// One HTTP/2 request; the counterpart of `session` for HTTP/1.1. Its stream
/// owns it, and its handler shares ownership until the response is ready.
class http2_exchange final
    : public http2::exchange,
      public requester,
      public std::enable_shared_from_this<http2_exchange> {
public:
  http2_exchange(std::shared_ptr<worker> home, http2::stream& to);

  /// Parses the request headers. Call it once.
  void begin();

private:
  enum class phase : std::uint8_t { reading, handling, sending };
  class parts_writer;

  void on_data(std::string_view bytes) override;
  void on_end() override;
  void on_sent() override;
  void on_expired() override;
  void on_drain() override;
  void on_close(http2::reset_code why) override;
  void watch_close() override {} // `on_close` comes anyway
  asio::awaitable<void> send_live(const response& r) override;

  bool read_head();
  bool read_field(const http2::field& field);
  bool take_head();
  void wait_for_body();
  void reject();
  asio::awaitable<void> answer();
  void forget_request();
  void send(response r);
  void finish_live(bool whole);
  asio::awaitable<bool> wait_for_space();
  void watch_progress();

  const std::shared_ptr<worker> home_;
  http2::stream* to_; ///< null once nothing can be sent
  const std::shared_ptr<const std::string> peer_;
  const http2::field_list head_;
  request request_;
  request_call call_;
  std::string body_;
  std::string path_;    ///< the decoded path, if it needed decoding
  std::string cookies_; ///< joined from several fields
  std::list<std::string>
      repaired_headers_;           ///< repaired fields that were not UTF-8
  std::optional<net::timer> room_; ///< cancelled when the queue has space
  std::size_t body_max_ = 0;
  std::size_t announced_ = 0; ///< Content-Length
  std::size_t unsent_ = 0;    ///< at the last progress check
  io_time body_until_{};
  phase phase_ = phase::reading;
  bool is_live_ = false;
  bool is_ascii_ = true;
  bool knows_method_ = false;
};

} // namespace muster::http
