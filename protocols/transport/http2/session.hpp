#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <nghttp2/nghttp2.h>

#include "protocols/base/limits/send_budget.hpp"
#include "protocols/transport/http2/call_pattern.hpp"
#include "protocols/transport/http2/delayed_resets.hpp"
#include "protocols/transport/http2/idle_resets.hpp"
#include "protocols/transport/http2/input_backlog.hpp"
#include "protocols/transport/http2/worker.hpp"
#include "protocols/transport/net/admission.hpp"
#include "protocols/transport/net/byte_stream.hpp"

namespace muster::common {
class fair_turns;
} // namespace muster::common

namespace muster::http2 {

/// One HTTP/2 connection, based on libnghttp2. It treats requests only as
/// headers and bodies.
///
/// All output of one event loop iteration (for requests that arrived together
/// and responses completed meanwhile) is sent in one system call. Its worker
/// owns the session, and only the worker's thread may use it.
class session final : public std::enable_shared_from_this<session> {
public:
  /// `name` is the owner's name for the client.
  session(std::shared_ptr<worker> home, net::byte_stream to, std::string name,
          net::admission::place place);
  ~session();
  session(const session&) = delete;

  /// Call it once, with the bytes already read in `received`. The client must
  /// send first, because it gets `instead` if it speaks HTTP/1.1.
  void start(std::string_view instead = {}, std::string_view received = {});

  /// Shuts down in two steps (RFC 9113, 6.8): it warns the client, and refuses
  /// new streams after one round trip.
  void drain();
  void abort();

private:
  friend stream;
  friend struct callbacks;

  enum class phase : std::uint8_t {
    greeting, ///< until the client's preface is complete
    open,
    lingering, ///< all is sent, the client may still be sending
    closed,
  };

  // Event handlers for readable and writable sockets and for pending output.
  void wait_readable();
  void on_readable();
  void read_in_turn(call_pattern::duration silence,
                    const common::turn_delay& delay);
  void wait_writable();
  void on_writable();
  void send_soon();
  void post_turn();
  void begin_turn();
  void end_turn();

  void measure_late_input();
  void read_all();
  void take_late_part(std::string_view& bytes);
  void drop_request(std::int32_t id);
  void take(std::string_view bytes);
  void parse(std::string_view bytes);
  void write_all();
  void make_frames();
  void release_resets();
  bool write_out();
  void notify_exchanges();

  // The budget of unsent responses.
  void on_queued(stream& target);
  void recount(stream& target) noexcept;
  void describe_unsent(common::unsent_memory& into) const;
  void on_evicted();

  // Streams.
  stream& open_stream(std::int32_t id);
  void end_stream(stream& target, reset_code why);
  void end_streams();

  // Shutdown.
  void refuse_streams();
  void send_goaway(reset_code why, std::string_view text);
  void linger();
  void close();

  // Limits and timers.
  void count_reset();
  void on_ping();
  void on_settings(bool confirmed);
  void on_response_sent();
  void wake_at(net::io_time when);
  void on_time();
  net::io_time check_client();
  net::io_time check_unread_input();
  net::io_time check_idle();
  net::io_time check_streams();

  const net::admission::place place_; ///< released last
  const std::shared_ptr<worker> home_;
  const std::shared_ptr<const std::string> name_;
  const std::shared_ptr<const std::vector<std::string>> certified_names_;
  net::byte_stream to_;
  net::timer timer_;
  common::fair_turns& turns_;
  std::list<std::shared_ptr<session>>::iterator listed_;
  std::string_view instead_;
  std::shared_ptr<void> handler_state_;
  nghttp2_session* h2_ = nullptr;
  std::vector<std::unique_ptr<stream>> streams_;
  std::vector<std::unique_ptr<stream>> ended_; ///< owners not yet notified
  std::vector<std::unique_ptr<stream>> notifying_;
  std::vector<std::int32_t> sent_; ///< streams that requested `on_sent`
  byte_queue out_;
  idle_reset_filter filter_;
  allowance resets_;
  allowance control_frames_;
  common::turn_delay delay_;
  input_backlog backlog_; ///< while `has_unread_input_`

  net::io_time now_;           ///< when this turn began
  net::io_time last_received_; ///< when data last arrived
  net::io_time idle_;          ///< when the last stream ended, if none is open
  net::io_time stuck_;         ///< when the socket became full, if `blocked_`
  net::io_time pinged_{};      ///< the client's last ping since a response
  net::io_time armed_ = net::io_time::max(); ///< the timer
  /// The deadline for the awaited preface, acknowledgment or end of connection.
  net::io_time close_at_ = net::io_time::max();
  net::io_time refuse_at_ = net::io_time::max(); ///< the second GOAWAY
  std::size_t preface_bytes_ = 0; ///< bytes of the client's preface
  std::size_t held_ = 0;          ///< by the bodies of all streams
  std::size_t late_bytes_ = 0;    ///< still to be read in this turn
  std::size_t unsent_drops_ = 0;  ///< resets that `drop_request` has queued
  delayed_resets delayed_resets_;
  unsigned early_pings_ = 0;

  phase phase_ = phase::greeting;
  call_pattern pattern_;
  bool has_calls_in_turn_ = false;
  bool has_unread_input_ = false; ///< it is waiting in `turns_`
  bool drops_requests_ = false;   ///< the input that is being parsed is late
  bool in_turn_ = false;
  bool turn_due_ = false;
  bool blocked_ = false;
  bool pinging_ = false;  ///< waiting for the client after a ping
  bool draining_ = false; ///< the first GOAWAY is on its way
  bool leaving_ = false;  ///< closes as soon as all is written
  /// Last, because other threads may call `on_evicted` until it is destroyed.
  common::send_budget::claim unsent_;
};

} // namespace muster::http2
