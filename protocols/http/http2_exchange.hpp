#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/http/request_call.hpp"
#include "protocols/http2/stream.hpp"
#include "protocols/http2/worker.hpp"

namespace muster::http {

/// What HTTP/2 sessions may take of a server with these settings.
http2::session_settings http2_settings(const server_settings& server);

/// One request over HTTP/2: what `session` does for those over HTTP/1.1. Its
/// stream holds it, and its handler until there is an answer.
class http2_exchange final
    : public http2::exchange,
      public requester,
      public std::enable_shared_from_this<http2_exchange> {
public:
  http2_exchange(std::shared_ptr<worker> home, http2::stream& to);

  /// Reads the head; once.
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
  bool read_field(const http2::field& one);
  bool take_head();
  void wait_for_body();
  void reject();
  asio::awaitable<void> answer();
  void forget_request();
  void send(response r);
  void finish_live(bool whole);
  asio::awaitable<bool> wait_for_room();
  void watch_progress();

  const std::shared_ptr<worker> home_;
  http2::stream* to_; ///< null once nothing can be sent
  const std::shared_ptr<const std::string> peer_;
  const http2::field_list head_;
  request request_;
  request_call call_;
  std::string body_;
  std::string path_;               ///< decoded, where it had to be
  std::string cookies_;            ///< of several fields
  std::list<std::string> mended_;  ///< fields that were no UTF-8
  std::optional<net::timer> room_; ///< cancelled when there is some
  std::size_t body_max_ = 0;
  std::size_t announced_ = 0; ///< Content-Length
  std::size_t unsent_ = 0;    ///< at the last look
  io_time body_until_{};
  phase phase_ = phase::reading;
  bool is_live_ = false;
  bool is_ascii_ = true;
  bool knows_method_ = false;
};

} // namespace muster::http
