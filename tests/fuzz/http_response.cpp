// A response to the HTTP client. The result must not depend on how the stream
// is split, gzip must decode to the original, and a redirect must lead to a
// request that is safe to send.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/base/text/gzip.hpp"
#include "protocols/outbound/request_writer.hpp"
#include "protocols/outbound/response_parser.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using fuzz::require;

namespace {

constexpr std::size_t body_size_max = 1U << 20U;

/// Drives the parser as `fetch` does. Returns nullopt for any failure.
std::optional<outbound::response> response_in(const fuzz::pieces& stream) {
  outbound::response_parser parser;
  std::string input;
  std::string body;
  for (const auto bytes : stream) {
    input += bytes;
    for (std::size_t unparsed = 0; unparsed != input.size();) {
      unparsed = input.size();
      const auto before = body.size();
      if (!parser.parse(input, body) || body.size() > body_size_max)
        return std::nullopt;
      require(body.size() - before
              < outbound::response_parser::decoded_bytes_max);
    }
  }
  if (!parser.finish())
    return std::nullopt;
  auto out = parser.head();
  out.body = std::move(body);
  return out;
}

void check_redirect(const outbound::response& got) {
  constexpr auto policy = outbound::redirect_policy::safe;
  outbound::request next{
      .url = {.host = "a.test", .path = "/b/c", .credentials = "ann:secret"},
      .headers = {{"Cookie", "secret"}}};
  if (!follows_redirect(policy, next, got)
      || !apply_redirect(policy, next, got, "a.test"))
    return;
  require(next.url.is_secure && validate(next).has_value());
  const auto& host = next.url.host;
  if (host != "a.test" && (!host.ends_with(".a.test") || host.contains(':')))
    require(next.headers.empty()
            && (next.url.credentials.empty()
                || got.header("Location").contains('@')));
  // The Location must not add lines to the request.
  const auto head = request_head(next);
  const auto lines = 5 + next.headers.size() + !next.url.credentials.empty();
  require(std::cmp_equal(std::ranges::count(head, '\n'), lines));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  const auto whole = response_in({stream});
  const auto split = response_in(fuzz::split_randomly(stream));
  require(whole.has_value() == split.has_value());
  if (!whole)
    return 0;
  require(whole->status == split->status && whole->headers == split->headers
          && whole->body == split->body);
  check_redirect(*whole);
  // Mutations rarely keep a checksum valid, so this makes valid gzip.
  const auto compressed = "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n"
                          + common::gzip(stream);
  const auto decoded = response_in(fuzz::split_randomly(compressed));
  require(decoded && decoded->body == stream);
  return 0;
}
