// Byte queues, lists of fields, rates.
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <memory>
#include <random>
#include <string>

#include "protocols/transport/http2/byte_queue.hpp"
#include "protocols/transport/http2/fields.hpp"
#include "protocols/transport/http2/settings.hpp"

using namespace muster;
using namespace muster::http2;

namespace {

std::string text_of(const byte_queue& queue) {
  std::array<iovec, 1000> pieces{};
  std::string out;
  for (std::size_t i = 0, n = queue.peek(pieces); i < n; ++i)
    out.append(static_cast<const char*>(pieces[i].iov_base), pieces[i].iov_len);
  return out;
}

} // namespace

TEST_CASE("a queue gives the bytes it got, in order, however they are taken") {
  std::mt19937 random(1);
  const auto up_to = [&](std::size_t n) { return random() % (n + 1); };
  for (int round = 0; round < 50; ++round) {
    byte_queue from;
    byte_queue to;
    std::string left;
    std::string moved;
    for (int i = 0; i < 200; ++i) {
      const std::string part(up_to(i % 3 == 0 ? 20'000 : 100),
                             static_cast<char>('a' + i % 26));
      if (i % 2 == 0)
        from.add(std::make_shared<const std::string>(part));
      else
        from.add(part);
      left += part;
      auto size = up_to(left.size());
      from.move_to(to, size);
      moved += left.substr(0, size);
      left.erase(0, size);
      size = up_to(moved.size());
      to.drop(size);
      moved.erase(0, size);
      REQUIRE(from.size() == left.size());
      REQUIRE(to.size() == moved.size());
    }
    CHECK(text_of(from) == left);
    CHECK(text_of(to) == moved);
  }
}

TEST_CASE("long shared texts are pointed at, short ones copied") {
  const auto big =
      std::make_shared<const std::string>(byte_queue::long_size, 'x');
  const auto small = std::make_shared<const std::string>("abc");
  byte_queue queue;
  queue.add(small);
  queue.add(big);
  CHECK(small.use_count() == 1);
  CHECK(big.use_count() == 2);
  queue.drop(queue.size());
  CHECK(big.use_count() == 1);
}

TEST_CASE("fields are found by name, the first one counts") {
  field_list all;
  all.add(":path", "/x");
  all.add("a", "");
  all.add("b", "1");
  all.add("b", "2");
  CHECK(all.find("b") == "1");
  CHECK(all.find("a").data() != nullptr);
  CHECK(all.find("c").data() == nullptr);
  CHECK(all.count() == 4);
  CHECK(all.weight() == 12 + 4 * 32);
}

TEST_CASE("an allowance is used up and comes back with time") {
  const rate two{2, 10};
  allowance some(two);
  const net::io_time start{std::chrono::hours(1)};
  CHECK(some.take(two, start));
  CHECK(some.take(two, start));
  CHECK_FALSE(some.take(two, start));
  CHECK(some.take(two, start + std::chrono::milliseconds(101)));
  CHECK_FALSE(some.take(two, start + std::chrono::milliseconds(102)));
  some.renew(two);
  CHECK(some.take(two, start + std::chrono::milliseconds(102)));
}
