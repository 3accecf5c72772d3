// Messages, times and texts as gRPC puts them into HTTP/2.
#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include <zlib.h>

#include "protocols/transport/grpc/framing.hpp"

using namespace muster;
using namespace muster::rpc;
using namespace std::string_literals;

namespace {

std::string framed(std::string_view text, char flag = 0) {
  const auto size = text.size();
  return std::string{flag, static_cast<char>(size >> 24U),
                     static_cast<char>(size >> 16U),
                     static_cast<char>(size >> 8U), static_cast<char>(size)}
      .append(text);
}

std::string gzipped(std::string_view text) {
  z_stream z{};
  REQUIRE(deflateInit2(&z, 9, Z_DEFLATED, MAX_WBITS + 16, 9, Z_DEFAULT_STRATEGY)
          == Z_OK);
  std::string out(deflateBound(&z, text.size()), '\0');
  z.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  z.avail_in = static_cast<uInt>(text.size());
  z.next_out = reinterpret_cast<Bytef*>(out.data());
  z.avail_out = static_cast<uInt>(out.size());
  REQUIRE(deflate(&z, Z_FINISH) == Z_STREAM_END);
  out.resize(z.total_out);
  deflateEnd(&z);
  return out;
}

/// All messages of a body that comes in pieces of that size; the error's text
/// as the last one.
std::vector<std::string> read_all(std::string_view body, std::size_t piece,
                                  coding how = coding::none,
                                  std::size_t max = 100'000) {
  common::permits memory(1'000'000);
  std::vector<std::string> out;
  {
    message_reader reader(how, max, memory);
    for (std::size_t at = 0; at < body.size(); at += piece) {
      auto in = body.substr(at, piece);
      while (!in.empty()) {
        const auto found = reader.next(in);
        if (!found) {
          out.push_back(found.error().message);
          return out;
        }
        if (*found)
          out.emplace_back(**found);
      }
    }
    CHECK(reader.at_message_boundary());
  }
  CHECK(memory.in_use() == 0);
  return out;
}

} // namespace

TEST_CASE("messages are found wherever the body is cut") {
  const std::vector<std::string> all = {"", "one", std::string(70'000, 'x'), "",
                                        "last"};
  std::string body;
  for (const auto& each : all)
    body += framed(each);
  for (const std::size_t piece : {1U, 2U, 5U, 7U, 16'384U, 1'000'000U}) {
    CAPTURE(piece);
    CHECK(read_all(body, piece) == all);
  }
}

TEST_CASE("a kept message outlives the bytes it came in") {
  common::permits memory(1'000);
  message_reader reader(coding::none, 100, memory);
  auto bytes = framed("hello");
  std::string_view in = bytes;
  const auto found = reader.next(in);
  REQUIRE((found && *found));
  const auto kept = reader.keep(**found);
  REQUIRE(kept);
  bytes.assign(bytes.size(), '?');
  CHECK(*kept == "hello");
  CHECK(memory.in_use() == 5);
}

TEST_CASE("compressed messages: whole, damaged, too large, undeclared") {
  const std::string text(50'000, 'a');
  const auto packed = gzipped(text);
  const auto body = framed(packed, 1) + framed("plain");
  CHECK(read_all(body, 100, coding::gzip)
        == std::vector<std::string>{text, "plain"});
  CHECK(read_all(body, 100, coding::gzip, 40'000)
            .at(0)
            .starts_with("gRPC message exceeds maximum size 40000: "));
  CHECK(read_all(body, 100).at(0)
        == "the message is compressed, but grpc-encoding is not set to gzip");
  const auto cut = framed(packed.substr(0, packed.size() / 2), 1);
  CHECK(read_all(cut, 100, coding::gzip).at(0)
        == "cannot decompress the message");
  CHECK(read_all(framed("x", 2), 100, coding::gzip).size() == 1);
}

TEST_CASE("a message that is inflated later counts once it is inflated") {
  const std::string text(50'000, 'a');
  const auto packed = gzipped(text);
  const auto body = framed(packed, 1);
  common::permits memory(60'000);
  message_reader reader(coding::gzip, 100'000, memory);
  reader.leave_compressed();
  std::string_view in = body;
  const auto found = reader.next(in);
  REQUIRE((found && *found));
  CHECK(**found == packed);
  CHECK(reader.is_compressed());
  CHECK_FALSE(reader.decompress(packed, 40'000).has_value());
  REQUIRE(memory.take(20'000));
  CHECK_FALSE(reader.decompress(packed, 100'000).has_value());
  memory.give(20'000);
  CHECK(reader.decompress(packed, 100'000).value_or("") == text);
  CHECK(memory.in_use() == text.size());
}

TEST_CASE("a message above the limit is refused by its length prefix") {
  CHECK(
      read_all("\0\xFF\xFF\xFF\xFF"s, 5)
      == std::vector{"gRPC message exceeds maximum size 100000: 4294967295"s});
}

TEST_CASE("timeouts") {
  struct row {
    const char* text;
    std::int64_t ms; ///< -1: refused
  };
  const row rows[] = {{"3010m", 3010},   {"2985009u", 2986},
                      {"1S", 1000},      {"2M", 120'000},
                      {"1H", 3'600'000}, {"1n", 1},
                      {"0m", 0},         {"99999999H", 359'999'996'400'000},
                      {"", -1},          {"m", -1},
                      {"-1m", -1},       {"1", -1},
                      {"1x", -1},        {"123456789m", -1},
                      {"1 m", -1}};
  for (const auto& r : rows) {
    CAPTURE(r.text);
    const auto time = parse_timeout(r.text);
    CHECK(time.has_value() == (r.ms >= 0));
    if (time)
      CHECK(time->count() == r.ms);
  }
}

TEST_CASE("texts of a status are encoded, and cut between characters") {
  CHECK(encode_status_text("n\xC3\xB6 100% \t") == "n%C3%B6 100%25 %09");
  std::string umlauts;
  for (int i = 0; i < 30'000; ++i)
    umlauts += "\xC3\xB6";
  const auto cut = encode_status_text(umlauts);
  CHECK(cut.size() > 4000);
  CHECK(cut.size() <= 4096);
  CHECK(cut.size() % 6 == 0);
  CHECK(encode_status_text(std::string(60'000, 'x')).size() <= 4097);
}
