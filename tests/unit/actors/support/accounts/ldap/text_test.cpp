// What people type and what directories write.
#include <doctest/doctest.h>

#include <string>

#include "actors/support/accounts/ldap/text.hpp"

using namespace muster::ldap;
using namespace std::string_literals;

TEST_CASE("a name stays a name inside a filter") {
  const struct {
    std::string typed, written;
  } rows[] = {
      {"ann", "ann"},
      {"", ""},
      {"*", "\\2a"},
      {"*)(uid=*", "\\2a\\29\\28uid=\\2a"},
      {"a\\2ab", "a\\5c2ab"},
      {"a\0b"s, "a\\00b"},
      {"Jörg Müller", "Jörg Müller"},
      {"\xff", "\xff"},
  };
  for (const auto& row : rows)
    CHECK(escape_filter(row.typed) == row.written);
}

TEST_CASE("lower case of any alphabet") {
  const struct {
    std::string text, lower;
  } rows[] = {
      {"Ann Lee-2", "ann lee-2"}, {"JÖRG ŻÓŁW", "jörg żółw"},
      {"ΑΝΝΑ", "αννα"},           {"\xff\x41", "\xff\x41"}, // no text: as it is
      {"A\0B"s, "a\0b"s},
  };
  for (const auto& row : rows)
    CHECK(lower_case(row.text) == row.lower);
}

TEST_CASE("one form for a distinguished name") {
  const auto ops = normal_dn("cn=ops team,ou=groups,dc=example,dc=org");
  REQUIRE(ops);
  for (const char* same : {"CN=Ops Team, OU=Groups, DC=Example, DC=org",
                           "cn = ops team , ou=groups,dc=example,dc=org",
                           "cn=ops\\20team,ou=groups,dc=example,dc=org"}) {
    CAPTURE(same);
    CHECK(normal_dn(same) == ops);
  }
  CHECK(normal_dn("cn=a\\, b,dc=x") == normal_dn("cn=a\\2C b,dc=x"));
  CHECK(normal_dn("cn=J\\C3\\B6rg,dc=x") == normal_dn("cn=jörg,dc=x"));
  CHECK(normal_dn("cn=ops,dc=org") != ops);
  for (const std::string& none :
       {""s, "ops"s, "cn=a,,dc=x"s, "cn=ops\0,dc=x"s}) {
    CAPTURE(none);
    CHECK(!normal_dn(none));
  }
}
