// What all handlers stand on: values, bodies, archives, and when to answer.
#include <doctest/doctest.h>

#include "actors/core/catalog/stamps.hpp"
#include "protocols/apis/consul/v1/base/blocking.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/cluster/archive.hpp"
#include "protocols/base/text/gzip.hpp"

using namespace muster::consul::v1;
using namespace std::chrono_literals;

TEST_CASE("durations are read and written as Go does") {
  for (const std::string text :
       {"0s", "1ns", "1.5µs", "200ms", "1m30s", "24h0m0s", "-1.001s"})
    CHECK(duration_text(read_duration(text).value()) == text);
  CHECK(read_duration("15.000000s").value() == 15s);
  CHECK(read_duration(".5h").value() == 30min);
  for (const auto* text : {"", "-", "5", "s", "1d", "1 s", "1..5s", "9999999h"})
    CHECK_FALSE(read_duration(text));
}

TEST_CASE("a body is read as editors save it, or refused with the cause") {
  static constexpr field fields[] = {
      {"Name"}, {"Flags", as::index}, {"Any", as::anything}};
  const auto read = [](std::string_view text) {
    return run([&] {
             return answer(read_object(parse_body(text, ""), fields, ""));
           })
        .body;
  };
  CHECK(read("\xEF\xBB\xBF{\r\n\"NAME\": \"a\", \"flags\": null}\r\n\r\nmore")
        == R"({"Name":"a"})");
  CHECK(read(R"({"Flags":18446744073709551615})")
        == R"({"Flags":18446744073709551615})");
  CHECK(read(R"({"Flags":-1})").contains("Flags of type uint64"));
  CHECK(read("{'Name':1}").starts_with("invalid JSON near byte 1"));
  CHECK(read(R"({"Any":1e999})") == "a number is out of range");
  CHECK(read(std::string(100'000, '[')).contains("too deep"));
  CHECK(read(std::string_view("\xFF\xFE{\0}\0", 6)).contains("UTF-16"));
}

TEST_CASE("a truncated or modified archive is rejected") {
  const auto file = pack_snapshot("{}", "the state").value();
  CHECK(unpack_snapshot(file).value() == "the state");
  for (std::size_t size = 0; size < file.size(); ++size)
    CHECK_FALSE(unpack_snapshot(file.substr(0, size)));
  auto tar = muster::common::gunzip(file, 1U << 20U).value();
  tar[tar.find("the state")] = 'T';
  CHECK(unpack_snapshot(muster::common::gzip(tar))
            .error()
            .message.contains("hash check"));
  CHECK_FALSE(muster::common::gunzip(
      muster::common::gzip(std::string(100'000, 'x')), 99'999));
}

TEST_CASE("a client that changes nodes neither spins nor misses a change") {
  const muster::steady_time now{1h};
  const auto at = [](std::uint64_t seconds, std::uint64_t digits) {
    return reply{.index = muster::catalog::stamp_after(
                     0, 1'800'000'000'000 + 1'000 * seconds, digits)};
  };
  const auto known = at(10, 7).index;
  SUBCASE("the same content at an earlier index") {
    for (const auto& same : {at(5, 7), reply{.index = 7}}) {
      const blocking_query query(known, same, now);
      CHECK_FALSE(query.should_return(same, now + 1h));
      CHECK(query.index_to_report(same) >= known);
      CHECK(query.should_return(at(6, 3), now));
      CHECK(query.index_to_report(at(6, 3)) > known);
    }
  }
  SUBCASE("something newer") {
    CHECK(blocking_query(known, at(11, 3), now).should_return(at(11, 3), now));
  }
  SUBCASE("a node that may be behind gets a second") {
    const blocking_query query(known, at(9, 3), now);
    CHECK_FALSE(query.should_return(at(9, 3), now));
    CHECK(query.returns_at(at(9, 3)) == now + 1s);
    CHECK_FALSE(query.should_return(at(10, 7), now + 1s));
  }
}

TEST_CASE("stamps have 14 digits at any time and after any index") {
  using muster::catalog::stamp_after;
  constexpr std::uint64_t year_ms = 31'557'600'000;
  for (std::uint64_t year = 0; year < 300; ++year)
    for (const auto before : {0ULL, 99'999'999'999'999ULL}) {
      const auto stamp = stamp_after(before, year * year_ms, 9'999);
      REQUIRE(std::to_string(stamp).size() == 14);
      REQUIRE(muster::catalog::is_stamp(stamp));
      REQUIRE(stamp != before);
    }
}

TEST_CASE("a client keeps the 16-digit index of an earlier version") {
  const muster::steady_time now{1h};
  const auto at = [](std::uint64_t seconds, std::uint64_t digits) {
    return reply{.index = muster::catalog::stamp_after(
                     0, 1'800'000'000'000 + 1'000 * seconds, digits)};
  };
  constexpr std::uint64_t known = 1'800'000'010'051'234;
  const blocking_query query(known, at(10, 1'234), now);
  CHECK_FALSE(query.should_return(at(10, 1'234), now + 1h));
  CHECK(query.index_to_report(at(10, 1'234)) == known);
  CHECK(query.should_return(at(10, 1'235), now));
  CHECK(query.index_to_report(at(10, 1'235)) > known);
  CHECK(query.index_to_report(at(11, 7)) == 1'800'000'011'000'007);
  CHECK(blocking_query(known, at(11, 7), now).should_return(at(11, 7), now));
}

TEST_CASE("only an index beyond the log ends the wait without a change") {
  const muster::steady_time now{1h};
  const reply found{.index = 40};
  constexpr std::uint64_t log_end = 50;
  const blocking_query foreign(60, found, now, log_end);
  CHECK_FALSE(foreign.should_return(found, now));
  CHECK(foreign.returns_at(found) == now + 1s);
  CHECK(foreign.index_to_report(found) == 40);
  // The node was only lagging.
  CHECK_FALSE(foreign.returns_at(reply{.index = 60}));
  CHECK_FALSE(blocking_query(51, found, now, log_end).returns_at(found));
  CHECK_FALSE(blocking_query(60, found, now, 0).returns_at(found));
}
