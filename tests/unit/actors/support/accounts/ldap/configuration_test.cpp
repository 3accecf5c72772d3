// Settings of the directory: what they come to, and what is said of wrong ones.
#include <doctest/doctest.h>

#include <fstream>
#include <functional>

#include "actors/support/accounts/ldap/configuration.hpp"
#include "tests/harness/support/temporary_directory.hpp"

using namespace muster;

namespace {

ldap_settings usual() {
  ldap_settings out;
  out.password.text = "of the service";
  return out;
}

} // namespace

TEST_CASE("defaults are Nacos', but for the password") {
  const auto from = ldap::check(usual());
  REQUIRE(from);
  REQUIRE(from->servers.size() == 1);
  CHECK(from->servers.front().text() == "ldap://localhost:389");
  CHECK(from->roles.empty());
  CHECK(!ldap::check({}));
}

TEST_CASE("several servers, in their order") {
  auto wanted = usual();
  wanted.urls =
      " ldaps://One.example  ldaps://[fe80::1]:1636/\tLDAPS://10.0.0.1:7";
  const auto from = ldap::check(wanted);
  REQUIRE(from);
  std::string all;
  for (const auto& each : from->servers)
    all += each.text() + " ";
  CHECK(all
        == "ldaps://one.example:636 ldaps://[fe80::1]:1636 "
           "ldaps://10.0.0.1:7 ");
}

TEST_CASE("roles by groups") {
  auto wanted = usual();
  wanted.role_mapping = "cn=ops,dc=x : ROLE_ADMIN; CN=a:b,dc=x:reader;"
                        "cn=dev,dc=x:reader;";
  const auto from = ldap::check(wanted);
  REQUIRE(from);
  using names = std::vector<std::string>;
  CHECK(from->roles_of({}) == names{});
  CHECK(from->roles_of({"cn=others,dc=x", "no name"}) == names{});
  CHECK(from->roles_of({"CN=Ops, DC=X"}) == names{"ROLE_ADMIN"});
  CHECK(from->roles_of({"cn=dev,dc=x", "cn=a:b,dc=x", "cn=ops,dc=x"})
        == names{"reader", "ROLE_ADMIN"});
}

TEST_CASE("a wrong setting is named, and its value is not") {
  const test::temporary_directory folder;
  const auto no_certificate = (folder.path() / "hush").string();
  std::ofstream(no_certificate) << "hush";
  const struct {
    const char* setting;
    std::function<void(ldap_settings&)> spoil;
  } rows[] = {
      {"url", [](auto& s) { s.urls = " "; }},
      {"url", [](auto& s) { s.urls = "hush:389"; }},
      {"url", [](auto& s) { s.urls = "http://hush"; }},
      {"url", [](auto& s) { s.urls = "ldap://ann:hush@host"; }},
      {"url", [](auto& s) { s.urls = "ldap://host/dc=hush"; }},
      {"url", [](auto& s) { s.urls = "ldap://host:0"; }},
      // Whoever disturbs the first one would be sent passwords.
      {"url", [](auto& s) { s.urls = "ldaps://hush ldap://hush"; }},
      {"basedc", [](auto& s) { s.base = "hush"; }},
      {"userDn", [](auto& s) { s.account.clear(); }},
      {"password", [](auto& s) { s.password.text.clear(); }},
      {"filter.prefix", [](auto& s) { s.attribute = "hush)(uid"; }},
      {"filter.prefix", [](auto& s) { s.attribute.clear(); }},
      {"timeout", [](auto& s) { s.timeout = milliseconds(0); }},
      {"ca", [](auto& s) { s.ca = "hush"; }},
      {"ca",
       [](auto& s) {
         s.ca = "hush";
         s.start_tls = true;
       }},
      {"ca",
       [&](auto& s) {
         s.ca = no_certificate;
         s.start_tls = true;
       }},
      {"role-mapping", [](auto& s) { s.role_mapping = "hush:ROLE_ADMIN"; }},
      {"role-mapping", [](auto& s) { s.role_mapping = "cn=hush,dc=x"; }},
      {"role-mapping", [](auto& s) { s.role_mapping = "cn=hush,dc=x:"; }},
  };
  for (const auto& row : rows) {
    auto values = usual();
    row.spoil(values);
    CAPTURE(row.setting);
    const auto from = ldap::check(values);
    REQUIRE(!from);
    const auto& text = from.error().message;
    CHECK(text.starts_with("core.auth.ldap." + std::string(row.setting) + ":"));
    CHECK(text.find("hush") == text.npos);
  }
}

TEST_CASE("StartTLS secures what ldaps:// does not") {
  auto values = usual();
  values.urls = "ldaps://one ldap://two";
  values.start_tls = true;
  CHECK(ldap::check(values));
}
