// Authentication: tokens, passwords, and requests that outlast a permission.
#include <doctest/doctest.h>

#include "tests/harness/support/account_tables.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

/// A server that asks who somebody is, and knows ann, who may read item/1.
struct guarded_server {
  explicit guarded_server(milliseconds rights_every = 3s)
      : server(settings(rights_every)) {
    accounts.put_user_who_may("ann", "item/1*", "r");
    server.node.table_snapshot = [this] { return accounts.table_snapshot(); };
  }

  static http::server_settings settings(milliseconds rights_every) {
    auto s = running_server::quick_settings();
    s.auth.open = true;
    s.limits.rights_every = rights_every;
    return s;
  }
  std::string ask(const std::string& target) const {
    return "GET " + target + " HTTP/1.1\r\nHost: t\r\nAuthorization: Bearer "
           + accounts.token_of("ann", system_clock().wall()) + "\r\n\r\n";
  }

  account_tables accounts;
  running_server server;
};

bool holding(int n) {
  return eventually([n] { return what_was_seen().holding == n; });
}

} // namespace

TEST_CASE("authentication is distinct from authorization") {
  const guarded_server s;
  auto c = s.server.client();
  c.send(s.ask("/guarded?item=12"));
  CHECK(c.read().body == "from 127.0.0.1, 2: no");
  c.send(s.ask("/guarded?item=2"));
  CHECK(c.read().status == 403);
  const auto nobody = c.get("/guarded?item=12");
  CHECK(nobody.status == 401);
  CHECK(nobody.has("WWW-Authenticate: Bearer"));
}

TEST_CASE("a password is verified before the handler is called") {
  const guarded_server s;
  auto c = s.server.client();
  const std::string as_ann = "/guarded?item=1&user=ann&password=";
  CHECK(c.get(as_ann + "wrong").status == 401);
  CHECK(c.get(as_ann + "password+of+ann").status == 200);
  CHECK(c.get("/guarded?item=2&user=ann&password=password+of+ann").status
        == 403);
  CHECK(what_was_seen().calls == 0); // of other routes
  CHECK(c.get(as_ann + "wrong").status == 401);
  CHECK(c.get(as_ann + "wrong+2").status == 401);
  const auto third = c.get(as_ann + "wrong+3");
  CHECK(third.status == 503);
  CHECK(third.has("Retry-After"));
  // Otherwise the status would show which guess is right.
  CHECK(c.get(as_ann + "password+of+ann").status == 503);
}

TEST_CASE("a held request ends when its caller loses access") {
  guarded_server s(5ms);
  auto c = s.server.client();
  c.send(s.ask("/guarded/hold?item=1"));
  REQUIRE(holding(1));
  SUBCASE("by a permission") {
    s.accounts.apply(permission_remove("role-of-ann", "item/1*", "r"));
    CHECK(c.read().status == 403);
  }
  SUBCASE("by a new password") {
    s.accounts.put_user("ann", "another one", pb::UserPut::UPDATE);
    CHECK(c.read().status == 401);
  }
  SUBCASE("by deleting the user") {
    s.accounts.apply(user_remove("ann"));
    CHECK(c.read().status == 401);
  }
  CHECK(holding(0));
}

TEST_CASE("a held request continues while its caller has access") {
  const guarded_server s(1ms);
  auto c = s.server.client();
  c.send(s.ask("/guarded/hold?item=1&ms=60"));
  CHECK(c.read().body == "held ");
  c.send(s.ask("/guarded/hold?item=1"));
  REQUIRE(holding(1));
  c.close();
  CHECK(holding(0));
}

TEST_CASE("a handler that skips the check of its row does not succeed") {
  guarded_server s;
  CHECK(s.server.client().get("/unchecked").status == 500);
}
