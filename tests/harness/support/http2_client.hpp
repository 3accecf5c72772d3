#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <nghttp2/nghttp2.h>
#include <openssl/ssl.h>

/// An HTTP/2 client that shows frames, for tests of servers.
namespace muster::test {

/// What came for one request.
struct http2_answer {
  std::map<std::string, std::string> head;
  std::map<std::string, std::string> trailers;
  std::string body;
  std::size_t data_frames = 0;
  std::optional<std::uint32_t> closed; ///< with this code
  std::optional<std::uint32_t> reset;  ///< by the server
};

/// One connection. It makes progress only on request: `step` sends pending
/// data and reads what has arrived.
class http2_client {
public:
  using fields = std::vector<std::pair<std::string, std::string>>;

  explicit http2_client(std::uint16_t port,
                        std::vector<nghttp2_settings_entry> own = {})
      : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    connected_ =
        ::connect(socket_, reinterpret_cast<sockaddr*>(&to), sizeof to) == 0;
    const int on = 1;
    ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    nghttp2_session_callbacks* c = nullptr;
    nghttp2_session_callbacks_new(&c);
    set(c);
    nghttp2_option* o = nullptr;
    nghttp2_option_new(&o);
    nghttp2_option_set_no_auto_window_update(o, 1);
    nghttp2_session_client_new2(&h2_, c, this, o);
    nghttp2_option_del(o);
    nghttp2_session_callbacks_del(c);
    nghttp2_submit_settings(h2_, 0, own.data(), own.size());
  }
  ~http2_client() {
    nghttp2_session_del(h2_);
    ::close(socket_);
  }
  http2_client(const http2_client&) = delete;

  /// Goes on by TLS, before anything else. False: the server refuses, or
  /// speaks no HTTP/2.
  bool secure(SSL_CTX* with) {
    constexpr std::string_view offered = "\x02h2";
    ssl_.reset(SSL_new(with));
    const unsigned char* chosen = nullptr;
    unsigned size = 0;
    if (SSL_set_alpn_protos(
            ssl_.get(), reinterpret_cast<const unsigned char*>(offered.data()),
            static_cast<unsigned>(offered.size()))
            != 0
        || SSL_set_fd(ssl_.get(), socket_) != 1 || SSL_connect(ssl_.get()) != 1)
      return false;
    SSL_get0_alpn_selected(ssl_.get(), &chosen, &size);
    return size == offered.size() - 1;
  }

  nghttp2_session* raw() { return h2_; }
  bool connected() const { return connected_; }

  /// Sends a request; its body may go on with `add` if it does not `end`.
  std::int32_t request(const fields& head, std::string body = {},
                       bool end = true) {
    std::vector<nghttp2_nv> all;
    for (const auto& [name, value] : head)
      all.push_back({bytes(name), bytes(value), name.size(), value.size(), 0});
    const bool bare = end && body.empty();
    nghttp2_data_provider from{};
    from.read_callback = read;
    const auto id = nghttp2_submit_request(h2_, nullptr, all.data(), all.size(),
                                           bare ? nullptr : &from, nullptr);
    sending_[id] = {std::move(body), end};
    return id;
  }
  std::int32_t post(std::string path, std::string body = {}, bool end = true) {
    return request({{":method", "POST"},
                    {":scheme", "http"},
                    {":path", std::move(path)},
                    {":authority", "test"}},
                   std::move(body), end);
  }
  void add(std::int32_t id, std::string_view body, bool end = false) {
    auto& to = sending_[id];
    to.first += body;
    to.second = end;
    nghttp2_session_resume_data(h2_, id);
  }
  void reset(std::int32_t id, std::uint32_t code = NGHTTP2_CANCEL) {
    nghttp2_submit_rst_stream(h2_, 0, id, code);
  }

  /// False once the server has closed, or broke the protocol.
  bool step(std::chrono::milliseconds wait = std::chrono::milliseconds(1)) {
    if (over_)
      return false;
    const std::uint8_t* out = nullptr;
    for (ssize_t n = 0; (n = nghttp2_session_mem_send(h2_, &out)) > 0;)
      if (!write(out, static_cast<std::size_t>(n)))
        return !(over_ = true);
    pollfd ready{socket_, POLLIN, 0};
    if ((!ssl_ || SSL_pending(ssl_.get()) == 0)
        && ::poll(&ready, 1, static_cast<int>(wait.count())) <= 0)
      return true;
    std::array<std::uint8_t, 65536> in{};
    const auto n = ssl_ ? SSL_read(ssl_.get(), in.data(), in.size())
                        : ::recv(socket_, in.data(), in.size(), 0);
    ++reads;
    over_ =
        n <= 0
        || nghttp2_session_mem_recv(h2_, in.data(), static_cast<std::size_t>(n))
               < 0;
    return !over_;
  }

  http2_answer& operator[](std::int32_t id) { return answers_[id]; }

  bool reading = true; ///< gives back the window of what it gets
  std::size_t reads = 0;
  std::size_t pings = 0;
  std::vector<std::pair<std::int32_t, std::uint32_t>> goaways; ///< id, code
  std::string goaway_text;
  std::map<std::int32_t, std::uint32_t> settings;

private:
  struct freed {
    void operator()(SSL* what) const { SSL_free(what); }
  };

  bool write(const std::uint8_t* from, std::size_t size) {
    return ssl_ ? SSL_write(ssl_.get(), from, static_cast<int>(size)) > 0
                : ::send(socket_, from, size, MSG_NOSIGNAL) >= 0;
  }

  static std::uint8_t* bytes(const std::string& text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  }
  static http2_client& me(void* p) { return *static_cast<http2_client*>(p); }

  static ssize_t read(nghttp2_session*, std::int32_t id, std::uint8_t* into,
                      std::size_t size, std::uint32_t* flags,
                      nghttp2_data_source*, void* p) {
    auto& [text, end] = me(p).sending_[id];
    const auto n = std::min(size, text.size());
    std::copy_n(text.data(), n, into);
    text.erase(0, n);
    if (text.empty() && end)
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    else if (n == 0)
      return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(n);
  }

  static void set(nghttp2_session_callbacks* c) {
    nghttp2_session_callbacks_set_on_header_callback(
        c, [](nghttp2_session*, const nghttp2_frame* frame,
              const std::uint8_t* name, std::size_t name_size,
              const std::uint8_t* value, std::size_t value_size, std::uint8_t,
              void* p) {
          auto& to = me(p)[frame->hd.stream_id];
          (frame->headers.cat == NGHTTP2_HCAT_RESPONSE
               ? to.head
               : to.trailers)[{name, name + name_size}] = {value,
                                                           value + value_size};
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        c, [](nghttp2_session* h2, std::uint8_t, std::int32_t id,
              const std::uint8_t* data, std::size_t size, void* p) {
          me(p)[id].body.append(data, data + size);
          if (me(p).reading)
            nghttp2_session_consume(h2, id, size);
          return 0;
        });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        c, [](nghttp2_session*, std::int32_t id, std::uint32_t code, void* p) {
          me(p)[id].closed = code;
          return 0;
        });
    nghttp2_session_callbacks_set_on_frame_recv_callback(c, on_frame);
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* p) {
    auto& to = me(p);
    switch (frame->hd.type) {
    case NGHTTP2_DATA:
      ++to[frame->hd.stream_id].data_frames;
      break;
    case NGHTTP2_RST_STREAM:
      to[frame->hd.stream_id].reset = frame->rst_stream.error_code;
      break;
    case NGHTTP2_PING:
      ++to.pings;
      break;
    case NGHTTP2_SETTINGS:
      for (const auto& one : std::span(frame->settings.iv, frame->settings.niv))
        to.settings[one.settings_id] = one.value;
      break;
    case NGHTTP2_GOAWAY:
      to.goaways.emplace_back(frame->goaway.last_stream_id,
                              frame->goaway.error_code);
      if (frame->goaway.opaque_data != nullptr)
        to.goaway_text.assign(frame->goaway.opaque_data,
                              frame->goaway.opaque_data
                                  + frame->goaway.opaque_data_len);
      break;
    default:
      break;
    }
    return 0;
  }

  int socket_;
  bool connected_ = false;
  bool over_ = false;
  std::unique_ptr<SSL, freed> ssl_;
  nghttp2_session* h2_ = nullptr;
  std::map<std::int32_t, std::pair<std::string, bool>> sending_;
  std::map<std::int32_t, http2_answer> answers_;
};

} // namespace muster::test
