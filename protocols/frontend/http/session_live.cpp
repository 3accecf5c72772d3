#include <array>
#include <charconv>
#include <chrono>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/http/request_log.hpp"
#include "protocols/frontend/http/session.hpp"
#include "protocols/transport/http/connection_line.hpp"
#include "protocols/transport/http/websocket.hpp"

/// Streaming responses, which are generated while they are sent.
namespace muster::http {

using std::chrono::steady_clock;

/// Writes parts to the connection's output, in chunked encoding unless the
/// client speaks HTTP/1.0.
class session::parts_writer final : public body_writer {
public:
  parts_writer(session& to, bool chunked) : to_(to), chunked_(chunked) {}

  asio::awaitable<bool> write(std::string_view bytes) override {
    if (broken_ || to_.gone())
      co_return false;
    if (bytes.empty())
      co_return true; // an empty chunk would end the body
    auto& out = to_.scratch_->out;
    if (chunked_)
      append_size(out, bytes.size());
    out += bytes;
    if (chunked_)
      out += "\r\n";
    broken_ = !co_await to_.flush();
    co_return !broken_;
  }

  /// Ends the body, and returns whether the client has accepted all of it.
  asio::awaitable<bool> finish() {
    if (broken_)
      co_return false;
    if (chunked_)
      to_.scratch_->out += "0\r\n\r\n";
    co_return co_await to_.flush();
  }

private:
  static void append_size(std::string& out, std::size_t size) {
    std::array<char, 16> digits{};
    const auto* end =
        std::to_chars(digits.data(), digits.data() + digits.size(), size, 16)
            .ptr;
    out.append(digits.data(), static_cast<std::size_t>(end - digits.data()));
    out += "\r\n";
  }

  session& to_;
  const bool chunked_;
  bool broken_ = false;
};

/// Sends the queue. Returns false if the client is gone or stopped reading.
asio::awaitable<bool> session::flush() {
  std::string_view none;
  if (send_some(none) == sent::all)
    co_return true;
  co_return co_await send_rest(none);
}

asio::awaitable<void> session::send_live(const response& r) {
  if (!r.live->talk) {
    live_ = co_await send_parts(r) ? live::whole : live::over;
    co_return;
  }
  if (co_await flush()) {
    talks_ = true;
    // The client waits for the response before it sends more.
    websocket_call call{stream_,      scratch_->request,
                        r.live->talk, [this] { set_gone(); },
                        ending_,      unsent_};
    co_await serve_websocket(std::move(call));
  }
  live_ = live::over;
}

/// Returns false if the connection must be closed.
asio::awaitable<bool> session::send_parts(const response& r) {
  auto& s = *scratch_;
  const bool chunked = !s.parser->is_http_1_0();
  const bool keep = chunked && keeps_alive();
  const framing how{worker_->date(steady_clock::now()),
                    connection_line(keep, !chunked), false};
  append_live_head(s.out, r, how, chunked);
  if (s.head.verb == method::head)
    co_return co_await flush() && keep;
  parts_writer to(*this, chunked);
  bool whole = false;
  try {
    // Send the headers at once, because the first part may take a long time.
    if (co_await flush()) {
      co_await r.live->body(to);
      whole = true;
    }
  } catch (const std::exception& e) {
    log_aborted_response(s.request, e.what());
  }
  if (whole && co_await to.finish())
    co_return keep;
  // Otherwise the client would take the partial body for a complete one.
  cut_off_ = true;
  stream_.reset_on_close();
  co_return false;
}

} // namespace muster::http
