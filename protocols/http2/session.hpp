#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <nghttp2/nghttp2.h>

#include "protocols/common/limits/send_budget.hpp"
#include "protocols/http2/idle_resets.hpp"
#include "protocols/http2/worker.hpp"
#include "protocols/net/admission.hpp"
#include "protocols/net/byte_stream.hpp"

namespace muster::http2 {

/// One connection that speaks HTTP/2, over libnghttp2. It knows no more of the
/// requests than their heads and bodies.
///
/// All that is done in one turn of its thread (requests that came together,
/// answers given meanwhile) goes out in one system call. Owned by its worker;
/// only for the worker's thread.
class session final : public std::enable_shared_from_this<session> {
public:
  /// `name`: how the owner calls the client.
  session(std::shared_ptr<worker> home, net::byte_stream to, std::string name,
          net::admission::place place);
  ~session();
  session(const session&) = delete;

  /// Once. Nothing is sent before the client has: it may speak HTTP/1.1, and
  /// gets `instead` then. `received`: what was read already.
  void start(std::string_view instead = {}, std::string_view received = {});

  /// Two steps (RFC 9113, 6.8): no new streams from the client's next round
  /// trip on, then none.
  void drain();
  void abort();

private:
  friend stream;
  friend struct callbacks;

  enum class phase : std::uint8_t {
    greeting, ///< until the client's preface is whole
    open,
    lingering, ///< all is sent, the client may still be sending
    closed,
  };

  // Turns: something came, the socket has room, something is to be sent.
  void wait_readable();
  void on_readable();
  void wait_writable();
  void on_writable();
  void send_soon();
  void begin_turn();
  void end_turn();

  void read_all();
  void take(std::string_view bytes);
  void parse(std::string_view bytes);
  void write_all();
  void make_frames();
  bool write_out();
  void tell_owners();

  // The budget of unsent responses.
  void on_queued(stream& one);
  void recount(stream& one) noexcept;
  void describe_unsent(common::unsent_memory& into) const;
  void on_evicted();

  // Streams.
  stream& open_stream(std::int32_t id);
  void end_stream(stream& one, reset_code why);
  void end_streams();

  // The end.
  void refuse_streams();
  void send_away(reset_code why, std::string_view text);
  void linger();
  void close();

  // Bounds and times.
  void count_reset();
  void on_ping();
  void on_settings(bool confirmed);
  void on_answer();
  void wake_at(net::io_time when);
  void on_time();
  net::io_time check_client();
  net::io_time check_idle();
  net::io_time check_streams();

  const net::admission::place place_; ///< given back last of all
  const std::shared_ptr<worker> home_;
  const std::shared_ptr<const std::string> name_;
  net::byte_stream to_;
  net::timer timer_;
  std::list<std::shared_ptr<session>>::iterator listed_;
  std::string_view instead_;
  nghttp2_session* h2_ = nullptr;
  std::vector<std::unique_ptr<stream>> streams_;
  std::vector<std::unique_ptr<stream>> ended_; ///< whose owners do not know yet
  std::vector<std::unique_ptr<stream>> telling_;
  std::vector<std::int32_t> sent_; ///< whose owners asked to be told
  byte_queue out_;
  idle_reset_filter filter_;
  allowance resets_;
  allowance chatter_;

  net::io_time now_;   ///< when this turn began
  net::io_time heard_; ///< when something came
  net::io_time idle_;  ///< since when there is no stream, if there is none
  net::io_time stuck_; ///< since when the socket takes nothing, if `blocked_`
  net::io_time pinged_{}; ///< by the client, since it got an answer
  net::io_time armed_ = net::io_time::max(); ///< the timer
  /// Unless what is awaited comes before: a preface, a confirmation, the end.
  net::io_time close_at_ = net::io_time::max();
  net::io_time refuse_at_ = net::io_time::max(); ///< the second GOAWAY
  std::size_t greeted_ = 0; ///< bytes of the client's preface
  std::size_t held_ = 0;    ///< by the bodies of all streams
  unsigned early_pings_ = 0;

  phase phase_ = phase::greeting;
  bool in_turn_ = false;
  bool turn_due_ = false;
  bool blocked_ = false;
  bool pinging_ = false;  ///< the client owes a sign of life
  bool draining_ = false; ///< the first GOAWAY is on its way
  bool leaving_ = false;  ///< closes as soon as all is written
  /// Last, because other threads may call `on_evicted` until it is destroyed.
  common::send_budget::claim unsent_;
};

} // namespace muster::http2
