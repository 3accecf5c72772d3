// Where a check may connect. Texts only: nothing here opens a socket.
#include <doctest/doctest.h>

#include <string>

#include "protocols/outbound/probing/networks.hpp"

using namespace muster::probing;

TEST_CASE("the network rule") {
  const struct {
    std::string list;
    std::string ip;
    bool is_allowed;
  } table[] = {
      {"", "10.1.2.3", true},
      {"", "127.0.0.1", true},
      {"", "::1", true},
      {"", "2001:db8::1", true},
      {"", "169.255.0.0", true},
      {"", "169.254.0.1", false},
      {"", "::ffff:169.254.0.1", false},
      {"", "::ffff:a9fe:1", false},
      {"", "fe80::1%lo", false},
      {"", "febf::1", false},
      {"", "0.0.0.0", false},
      {"", "::", false},
      {"", "::ffff:0.0.0.0", false},
      {"", "239.0.0.1", false},
      {"", "::ffff:224.0.0.1", false},
      {"", "ff02::1", false},
      {"", "255.255.255.255", false},
      {"", "name", false},
      {"", "", false},
      {"10.0.0.0/9, ::1", "10.127.0.1", true},
      {"10.0.0.0/9, ::1", "10.128.0.1", false},
      {"10.0.0.0/9, ::1", "::1", true},
      {"10.0.0.1", "::ffff:10.0.0.1", true},
      {"10.0.0.1", "10.0.0.0", false},
      {"0.0.0.0/0", "::1", false},
      {"::/0", "10.0.0.1", false},
      {"169.254.1.0/24", "169.254.1.1", true},
  };
  for (const auto& row : table) {
    CAPTURE(row.list);
    CAPTURE(row.ip);
    CHECK(may_be_checked(networks::parse(row.list).value(), row.ip)
          == row.is_allowed);
  }
}

TEST_CASE("an invalid network is refused") {
  for (const auto* text : {"name", "10.0.0.0/33", "::/129", "10.0.0.0/",
                           "10.0/8", "::1,/8", "::/-1"})
    CHECK_FALSE(networks::parse(text));
  CHECK(networks::parse(" ")->empty());
  CHECK_FALSE(networks{}.contains("127.0.0.1"));
}
