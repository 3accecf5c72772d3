#include <array>
#include <charconv>
#include <chrono>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/common/requests/response_writer.hpp"
#include "protocols/http/connection_line.hpp"
#include "protocols/http/request_log.hpp"
#include "protocols/http/session.hpp"
#include "protocols/http/websocket.hpp"

/// Answers that are made while they are sent.
namespace muster::http {

using std::chrono::steady_clock;

/// Puts parts into the connection's output, each with its length unless the
/// client speaks HTTP/1.0.
class session::parts_writer final : public body_writer {
public:
  parts_writer(session& to, bool chunked) : to_(to), chunked_(chunked) {}

  asio::awaitable<bool> write(std::string_view bytes) override {
    if (broken_ || to_.gone())
      co_return false;
    if (bytes.empty())
      co_return true; // a chunk without bytes would be the last one
    auto& out = to_.scratch_->out;
    if (chunked_)
      append_size(out, bytes.size());
    out += bytes;
    if (chunked_)
      out += "\r\n";
    broken_ = !co_await to_.flush();
    co_return !broken_;
  }

  /// Whether all of it has been taken; says that it was all.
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

/// Sends what is queued. False: the client takes nothing, or is gone.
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
    // The client waits for the answer before it says more.
    websocket_call call{stream_,      scratch_->request,
                        r.live->talk, [this] { set_gone(); },
                        ending_,      unsent_};
    co_await serve_websocket(std::move(call));
  }
  live_ = live::over;
}

/// False: the connection is over.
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
    // The head goes out at once: the first part may be long in coming.
    if (co_await flush()) {
      co_await r.live->body(to);
      whole = true;
    }
  } catch (const std::exception& e) {
    log_cut_off(s.request, e.what());
  }
  if (whole && co_await to.finish())
    co_return keep;
  // Else the client would take a part for the whole.
  cut_off_ = true;
  stream_.reset_on_close();
  co_return false;
}

} // namespace muster::http
