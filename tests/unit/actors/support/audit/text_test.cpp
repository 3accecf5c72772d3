#include <doctest/doctest.h>

#include <algorithm>

#include "actors/core/base/utf8.hpp"
#include "tests/unit/actors/support/audit/records.hpp"

using namespace muster;
using namespace muster::test;

TEST_CASE("audit text: a record is one line of JSON without what is empty") {
  auto one = change_of("public:g:config/a");
  one.set_time_ms(1'769'853'600'007);
  std::string out;
  audit::append_line(out, one);
  CHECK(out
        == R"({"time":"2026-01-31T10:00:00.007Z","user":"ann",)"
           R"("address":"10.0.0.1","door":"http",)"
           R"("request":"POST /nacos/v1/cs/configs","operation":"create",)"
           R"("resource":"public:g:config/a","outcome":"ok","code":200})"
           "\n");
  one.set_count(7);
  one.set_claimed_address("192.0.2.1");
  one.set_request_id("r-1");
  out.clear();
  audit::append_line(out, one);
  CHECK(out.contains(R"("claimedAddress":"192.0.2.1")"));
  CHECK(out.contains(R"("requestId":"r-1","count":7})"));
}

TEST_CASE("audit text: no client can forge a line") {
  auto one = change_of("a\"}\n{\"user\":\"root\r\n\x1b[2J\\");
  one.set_user("x\ny");
  std::string out;
  audit::append_line(out, one);
  CHECK(std::ranges::count(out, '\n') == 1);
  CHECK(std::ranges::none_of(out.substr(0, out.size() - 1), [](char c) {
    return static_cast<unsigned char>(c) < 0x20;
  }));
  CHECK(out.contains(R"("user":"x\ny")"));
  CHECK(out.contains(R"(a\"}\n{\"user\":\"root\r\n\u001b[2J\\")"));
}

TEST_CASE("audit text: what clients send is cut and readable") {
  CHECK(audit::clip("plain") == "plain");
  CHECK(audit::clip("a\xFF") == "a\xEF\xBF\xBD");
  const auto long_text = audit::clip(std::string(100'000, 'x'));
  CHECK(long_text.size() == audit::text_bytes_max);
  // A character that does not fit whole is left out.
  const auto cut =
      audit::clip(std::string(audit::text_bytes_max - 1, 'x') + "\xC3\xA9");
  CHECK(cut == std::string(audit::text_bytes_max - 1, 'x'));
  CHECK(is_utf8(audit::clip(std::string(1'000, '\xFE'))));
}
