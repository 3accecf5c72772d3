#include "actors/runtime/peer/peer_streams.hpp"

#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <sys/socket.h>

#include <caf/io/abstract_broker.hpp>
#include <caf/io/network/acceptor_impl.hpp>
#include <caf/io/network/doorman_impl.hpp>
#include <caf/io/network/stream.hpp>
#include <caf/policy/tcp.hpp>

namespace muster::runtime {

namespace {

namespace net = caf::io::network;

constexpr std::size_t receive_buffer_bytes = std::size_t{64} << 10U;
constexpr std::size_t tls_record_bytes = std::size_t{16} << 10U;
/// Actors run between two events. If an event read much less, a busy node would
/// need so long for a large message that its link would seem silent.
constexpr std::size_t event_bytes_max = std::size_t{4} << 20U;

/// The broker reads each message's header and payload separately. A buffer
/// saves those system calls, and the one that would find the socket empty.
class buffered_transport {
public:
  explicit buffered_transport(std::unique_ptr<tls_session> session)
      : session_(std::move(session)) {}

  /// The socket is readable. If this event leaves data there, it stays so.
  void begin_event() {
    may_receive_ = true;
    event_bytes_ = 0;
  }

  net::rw_state read_some(std::size_t& got, net::native_socket socket, void* to,
                          std::size_t size) {
    got = 0;
    if (unread_.empty() && (may_receive_ || has_records())) {
      const bool is_large = size >= buffer_.size();
      const auto received =
          is_large ? receive(socket, {static_cast<char*>(to), size})
                   : receive(socket, buffer_);
      if (!received)
        return net::rw_state::failure;
      if (is_large) {
        got = *received;
        return net::rw_state::success;
      }
      unread_ = {buffer_.data(), *received};
    }
    got = unread_.copy(static_cast<char*>(to), size);
    unread_.remove_prefix(got);
    return net::rw_state::success;
  }

  /// Never waits for something to read: TLS 1.3 does not shake hands again.
  net::rw_state write_some(std::size_t& put, net::native_socket socket,
                           const void* from, std::size_t size) {
    put = 0;
    if (!session_)
      return caf::policy::tcp::write_some(put, socket, from, size);
    const auto step = session_->write(from, size, put);
    return step == tls_step::done || step == tls_step::wants_write
               ? net::rw_state::success
               : net::rw_state::failure;
  }

  /// No event announces the data that has already left the socket.
  bool must_read_more(net::native_socket, std::size_t) const {
    return !unread_.empty() || has_records();
  }

private:
  bool has_records() const { return session_ && session_->has_pending(); }

  /// Returns nothing if the connection has ended.
  std::optional<std::size_t> receive(net::native_socket socket,
                                     std::span<char> into) {
    std::size_t size = 0;
    bool is_full = false;
    if (session_) {
      // The last reads only finish the buffered records, so the event ends.
      session_->set_read_ahead(may_receive_);
      if (session_->read(into.data(), into.size(), size) == tls_step::failed)
        return std::nullopt;
      is_full = size >= tls_record_bytes;
    } else {
      if (caf::policy::tcp::read_some(size, socket, into.data(), into.size())
          == net::rw_state::failure)
        return std::nullopt;
      is_full = size == into.size();
    }
    event_bytes_ += size;
    may_receive_ = is_full && event_bytes_ < event_bytes_max;
    return size;
  }

  std::unique_ptr<tls_session> session_;
  std::vector<char> buffer_ = std::vector<char>(receive_buffer_bytes);
  std::string_view unread_;
  std::size_t event_bytes_ = 0;
  bool may_receive_ = false;
};

class peer_stream final : public net::stream {
public:
  peer_stream(net::default_multiplexer& multiplexer, int fd,
              std::unique_ptr<tls_session> session)
      : stream(multiplexer, fd), transport_(std::move(session)) {}

  void handle_event(net::operation event) override {
    if (event == net::operation::read)
      transport_.begin_event();
    handle_event_impl(event, transport_);
  }

  /// The base class takes over if the socket is full or has failed.
  void write_now(const manager_ptr& owner) {
    if (auto& due = wr_buf(); !due.empty() && !state_.writing) {
      std::size_t put = 0;
      if (transport_.write_some(put, fd(), due.data(), due.size())
          == net::rw_state::success)
        due.erase(due.begin(), due.begin() + static_cast<std::ptrdiff_t>(put));
    }
    flush(owner);
  }

private:
  buffered_transport transport_;
};

template <class Result>
Result or_none(caf::expected<Result> found) {
  return found ? std::move(*found) : Result{};
}

class peer_scribe final : public caf::io::scribe {
public:
  peer_scribe(net::default_multiplexer& multiplexer, int fd,
             std::unique_ptr<tls_session> session)
      : scribe(net::conn_hdl_from_socket(fd)),
        stream_(multiplexer, fd, std::move(session)) {}

  void configure_read(caf::io::receive_policy::config how) override {
    stream_.configure_read(how);
    if (!std::exchange(launched_, true))
      stream_.start(this);
  }
  void ack_writes(bool enable) override { stream_.ack_writes(enable); }
  std::vector<char>& wr_buf() override { return stream_.wr_buf(); }
  std::vector<char>& rd_buf() override { return stream_.rd_buf(); }
  void flush() override { stream_.write_now(this); }
  void graceful_shutdown() override {
    stream_.graceful_shutdown();
    detach(&stream_.backend(), false);
  }
  std::string addr() const override {
    return or_none(net::remote_addr_of_fd(stream_.fd()));
  }
  std::uint16_t port() const override {
    return or_none(net::remote_port_of_fd(stream_.fd()));
  }
  void add_to_loop() override { stream_.activate(this); }
  void remove_from_loop() override { stream_.passivate(); }

private:
  bool launched_ = false;
  peer_stream stream_;
};

class plain_doorman final : public net::doorman_impl {
public:
  using doorman_impl::doorman_impl;

  bool new_connection() override {
    if (detached())
      return false;
    auto& multiplexer = acceptor_.backend();
    auto made = make_peer_scribe(
        multiplexer, owned_socket{acceptor_.accepted_socket()}, nullptr);
    const auto handle = made->hdl();
    parent()->add_scribe(std::move(made));
    return doorman::new_connection(&multiplexer, handle);
  }
};

/// How an acceptor learns of an arrival: by the listener's bell.
struct by_bell {
  bool try_accept(net::native_socket& result, net::native_socket bell) {
    char rung = 0;
    result = bell;
    return ::recv(bell, &rung, sizeof rung, 0) > 0;
  }
};

class tls_doorman final : public caf::io::doorman {
public:
  tls_doorman(net::default_multiplexer& multiplexer, tls_credentials_ptr own,
              owned_socket listening, milliseconds at_most, owned_socket bell,
              int hears)
      : doorman(net::accept_hdl_from_socket(hears)),
        acceptor_(multiplexer, hears),
        listener_(std::move(own), std::move(listening), std::move(bell),
                  at_most) {}

  bool new_connection() override {
    // The broker may have closed it while the byte was on its way.
    if (detached())
      return false;
    auto came = listener_.take();
    if (!came)
      return true;
    auto& multiplexer = acceptor_.backend();
    auto made = make_peer_scribe(multiplexer, std::move(came->socket),
                                std::move(came->session));
    const auto handle = made->hdl();
    parent()->add_scribe(std::move(made));
    return doorman::new_connection(&multiplexer, handle);
  }

  void launch() override { acceptor_.start(this); }
  void graceful_shutdown() override {
    listener_.stop();
    acceptor_.graceful_shutdown();
    detach(&acceptor_.backend(), false);
  }
  std::string addr() const override {
    return or_none(net::local_addr_of_fd(listener_.get()));
  }
  std::uint16_t port() const override {
    return or_none(net::local_port_of_fd(listener_.get()));
  }
  void add_to_loop() override { acceptor_.activate(this); }
  void remove_from_loop() override { acceptor_.passivate(); }

private:
  net::acceptor_impl<by_bell> acceptor_;
  tls_listener listener_;
};

} // namespace

caf::io::scribe_ptr make_peer_scribe(net::default_multiplexer& multiplexer,
                                    owned_socket socket,
                                    std::unique_ptr<tls_session> session) {
  return caf::make_counted<peer_scribe>(multiplexer, socket.release(),
                                       std::move(session));
}

caf::io::doorman_ptr make_plain_doorman(net::default_multiplexer& multiplexer,
                                        owned_socket listening) {
  return caf::make_counted<plain_doorman>(multiplexer, listening.release());
}

caf::io::doorman_ptr make_tls_doorman(net::default_multiplexer& multiplexer,
                                      tls_credentials_ptr own,
                                      owned_socket listening,
                                      milliseconds at_most) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0,
                   ends.data())
      != 0)
    return nullptr;
  return caf::make_counted<tls_doorman>(multiplexer, std::move(own),
                                        std::move(listening), at_most,
                                        owned_socket{ends[0]}, ends[1]);
}

} // namespace muster::runtime
