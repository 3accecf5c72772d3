// The directory's settings, as Nacos' files have them.
#include <doctest/doctest.h>

#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;

TEST_CASE("settings of the directory are read") {
  const auto loaded = test::load(
      {"--nacos.core.auth.ldap.url=ldaps://one ldaps://two",
       "--nacos.core.auth.ldap.basedc=dc=x",
       "--nacos.core.auth.ldap.userDn=cn=service,dc=x",
       "--nacos.core.auth.ldap.password=hush",
       // Another setting, which Nacos does not use.
       "--nacos.core.auth.ldap.userdn=cn={0},dc=x",
       "--nacos.core.auth.ldap.filter.prefix=mail",
       "--nacos.core.auth.ldap.case.sensitive=false",
       "--nacos.core.auth.ldap.timeout=5000",
       "--nacos.core.auth.ldap.ignore.partial.result.exception=true",
       "--muster.core.auth.ldap.start-tls=true",
       "--muster.core.auth.ldap.ca=file:/ca.pem",
       "--muster.core.auth.ldap.role-mapping=cn=ops,dc=x:ROLE_ADMIN"});
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  const auto& ldap = loaded->values.ldap;
  CHECK(ldap.urls == "ldaps://one ldaps://two");
  CHECK(ldap.base == "dc=x");
  CHECK(ldap.account == "cn=service,dc=x");
  CHECK(ldap.password.text == "hush");
  CHECK(ldap.attribute == "mail");
  CHECK(!ldap.case_sensitive);
  CHECK(ldap.timeout == milliseconds(5000));
  CHECK(ldap.ignore_references);
  CHECK(ldap.start_tls);
  CHECK(ldap.ca == "/ca.pem");
  CHECK(ldap.role_mapping == "cn=ops,dc=x:ROLE_ADMIN");
  for (const auto& warning : loaded->warnings)
    CHECK(warning.find("hush") == warning.npos);
}
