#include <doctest/doctest.h>

#include <random>
#include <string>

#include "protocols/transport/http2/idle_resets.hpp"

namespace {

std::string frame(char type, char stream, const std::string& payload) {
  return std::string{0, 0, static_cast<char>(payload.size()), type, 0, 0, 0, 0}
         + stream + payload;
}

std::string reset(char stream) {
  return frame(3, stream, {0, 0, 0, 8});
}

} // namespace

TEST_CASE("only resets of idle streams are taken out, however bytes arrive") {
  const std::string preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  const auto opening = frame(4, 0, "") + frame(1, 3, "head");
  // Of a stream that is open, passed over, the server's or none; of a wrong
  // size; and data that look like one.
  const auto kept = reset(3) + reset(1) + reset(8) + reset(0) + frame(3, 9, "x")
                    + frame(0, 3, reset(9));
  const auto sent = preface + reset(1) + opening + reset(5) + reset(7) + kept
                    + reset(9) + frame(4, 0, "");
  const auto expected = preface + opening + kept + frame(4, 0, "");
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    muster::http2::idle_reset_filter filter;
    std::string passed;
    std::size_t dropped = 0;
    for (std::string_view rest = sent; !rest.empty();) {
      const auto piece = rest.substr(0, 1 + random() % (1 + seed));
      rest.remove_prefix(piece.size());
      dropped +=
          filter.take(piece, [&](std::string_view some) { passed += some; });
    }
    CAPTURE(seed);
    REQUIRE(passed == expected);
    REQUIRE(dropped == 4);
  }
}
