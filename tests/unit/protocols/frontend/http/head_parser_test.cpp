// The request parser alone, so that a test decides where the input is split.
#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/transport/http/head_parser.hpp"

TEST_CASE("a chunked body can arrive byte by byte") {
  using muster::http::head_parser;
  const std::string_view start =
      "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"0\r\n\r\n", ""},
      {"00\r\n\r\n", ""},
      {"0\r\nA: b\r\n\r\n", ""},
      {"01\r\n0\r\n0\r\n\r\n", "0"}};
  for (const auto& [chunks, expected] : rows) {
    muster::http::raw_head fields;
    std::string body;
    head_parser parser(fields, body, 1'000, 10);
    REQUIRE(parser.read_head(start.data(), start.size())
            == head_parser::step::done);
    std::string input;
    auto state = head_parser::step::more;
    for (const char byte : chunks) {
      REQUIRE(state == head_parser::step::more);
      input += byte;
      std::size_t consumed = 0;
      state = parser.read_chunks(input.data(), input.size(), consumed);
      input.erase(0, consumed);
    }
    CHECK(state == head_parser::step::done);
    CHECK(body == expected);
  }
}

TEST_CASE("the head's limit counts the request line and the headers together") {
  using muster::http::head_parser;
  const auto text = "GET /" + std::string(100, 'a') + " HTTP/1.1\r\nHost: "
                    + std::string(100, 'b') + "\r\n\r\n";
  const auto read = [&text](std::size_t limit) {
    muster::http::raw_head fields;
    std::string body;
    return head_parser(fields, body, limit, 10)
        .read_head(text.data(), text.size());
  };
  CHECK(read(text.size()) == head_parser::step::done);
  CHECK(read(text.size() - 1) == head_parser::step::refused);
}
