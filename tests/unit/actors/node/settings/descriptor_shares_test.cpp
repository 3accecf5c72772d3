#include <doctest/doctest.h>

#include "actors/node/settings/descriptor_shares.hpp"

namespace muster {

TEST_CASE("descriptors: connections get what the others leave") {
  constexpr std::uint32_t many = 50'000;
  constexpr unsigned cores = 4;
  SUBCASE("enough for all") {
    const auto shares = divide_descriptors(1 << 20, cores, many, many);
    REQUIRE(shares.has_value());
    CHECK(shares->http_connections == many);
    CHECK(shares->grpc_connections == many);
    CHECK(shares->table_files == 256);
  }
  SUBCASE("never more than there are, in the ratio of the settings") {
    for (const std::uint64_t allowed : {512U, 1024U, 4096U, 65'536U}) {
      CAPTURE(allowed);
      const auto shares = divide_descriptors(allowed, cores, 30'000, 60'000);
      REQUIRE(shares.has_value());
      const std::uint64_t clients =
          std::uint64_t{shares->http_connections} + shares->grpc_connections;
      CHECK(shares->http_connections > 0);
      CHECK(shares->grpc_connections >= 2 * shares->http_connections);
      CHECK(clients + shares->reserved < allowed);
      CHECK(shares->reserved
            > 2 * static_cast<std::size_t>(shares->table_files));
    }
  }
  SUBCASE("what a setting asks for is not raised") {
    const auto shares = divide_descriptors(1024, cores, 10, 20);
    REQUIRE(shares.has_value());
    CHECK(shares->http_connections == 10);
    CHECK(shares->grpc_connections == 20);
  }
  SUBCASE("too few are refused, with both numbers") {
    const auto shares = divide_descriptors(100, cores, many, many);
    REQUIRE(!shares.has_value());
    CHECK(shares.error().code == errc::resource_exhausted);
    CHECK(shares.error().message.find("open file limit is 100 ")
          != std::string::npos);
    const auto at = shares.error().message.find("raise it to ");
    REQUIRE(at != std::string::npos);
    const auto least = std::stoull(shares.error().message.substr(at + 12));
    CHECK(divide_descriptors(least, cores, many, many).has_value());
    CHECK(!divide_descriptors(least - 1, cores, many, many).has_value());
  }
}

} // namespace muster
