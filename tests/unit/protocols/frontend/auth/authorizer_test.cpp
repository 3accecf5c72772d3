#include <doctest/doctest.h>

#include "protocols/frontend/auth/authorizer.hpp"
#include "tests/harness/support/account_tables.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

using namespace muster;
using namespace muster::common;

namespace {

using names = std::vector<std::string>;

access::principal_ptr somebody(std::string name, std::string_view may_read) {
  return std::make_shared<access::principal>(access::principal{
      .name = std::move(name),
      .unbounded = false,
      .roles = {std::make_shared<access::role>(
          "r", std::vector<access::policy>{{access::pattern::glob(may_read),
                                            {action::read}}})},
      .within = {}});
}

/// Who shows that, and is known at once.
admitted authn(const authorizer& by, scope where,
               const shown_credentials& shown = {}) {
  const auto known =
      by.recognise(where, access::transport_kind::http, "10.0.0.7", shown);
  REQUIRE(known);
  REQUIRE(*known);
  return **known;
}

bool passes(const authorizer& by, const permission& needs,
            const access::caller& who, const names& asked) {
  const auto done = by.decide(needs, who, [&] { return asked; });
  if (!done)
    CHECK(done.error().code == errc::permission_denied);
  return done.has_value();
}

constexpr permission read_config{scope::open, action::read, resource::config};

} // namespace

TEST_CASE("guarded scopes are closed while there are no accounts") {
  const test::fake_node node;
  for (const auto where : {scope::open, scope::admin, scope::console,
                           scope::always, scope::accounts, scope::metrics})
    for (const auto what : {action::none, action::read, action::write})
      for (int bits = 0; bits < 16; ++bits) {
        const auto has = [bits](int n) { return (bits & n) != 0; };
        const authorizer by({has(1), has(2), has(4), has(8)}, node);
        const bool on = (where == scope::open && has(1))
                        || (where == scope::admin && has(2))
                        || (where == scope::console && has(4))
                        || (where == scope::metrics && has(8))
                        || (where == scope::accounts && has(1 | 2 | 4));
        const auto who = authn(by, where).caller;
        CHECK(by.guards(where) == on);
        CHECK(who.from == "10.0.0.7");
        CHECK(passes(by, {where, what, resource::config, {}}, who, {"x"})
              == (!on || what == action::none));
        CHECK(who.may(action::read, "x") == !on);
      }
}

TEST_CASE("with accounts each resource that is named must be allowed") {
  test::fake_node node;
  node.known =
      std::make_shared<access::directory>(std::vector<access::principal_ptr>{});
  const authorizer by({.open = true, .nobody = somebody("", "a*")}, node);
  const auto who = authn(by, scope::open).caller;
  CHECK(passes(by, read_config, who, {"a", "ab"}));
  CHECK_FALSE(passes(by, read_config, who, {"a", "b"}));
  // Nothing named is nothing allowed.
  CHECK_FALSE(passes(by, read_config, who, {}));
  const auto fixed = [&](action what, std::string_view name) {
    return passes(by, {scope::open, what, resource::fixed, name}, who, {});
  };
  CHECK(fixed(action::read, "a/b"));
  CHECK_FALSE(fixed(action::read, "b"));
  CHECK_FALSE(fixed(action::write, "a/b"));
}

TEST_CASE("an identity check needs authentication, but no permission") {
  test::fake_node node;
  node.known = std::make_shared<access::directory>(
      std::vector{somebody("ann", "nothing")});
  const authorizer by({.open = true, .nobody = somebody("", "*")}, node);
  const permission needs{scope::open, action::read, resource::identity};
  auto who = authn(by, scope::open).caller;
  CHECK_FALSE(passes(by, needs, who, {}));
  who.who = node.known->find("ann");
  CHECK(passes(by, needs, who, {}));
}

TEST_CASE("other servers pass by their header, but not to the console") {
  const test::fake_node node;
  authenticator_settings settings;
  settings.server_header = "X-Server";
  settings.server_secret = "only servers know";
  const authorizer by({true, true, true}, node,
                      std::make_shared<authenticator>(
                          settings, const_cast<test::fake_node&>(node)));
  CHECK(by.server_header() == "X-Server");
  const auto passes_by = [&](scope where, std::string_view value) {
    const auto who = authn(by, where, {.server = value}).caller;
    return passes(by, {where, action::write, resource::config, {}}, who, {"x"});
  };
  CHECK(passes_by(scope::open, "only servers know"));
  CHECK(passes_by(scope::admin, "only servers know"));
  CHECK_FALSE(passes_by(scope::console, "only servers know"));
  for (const auto* wrong : {"", "only servers knew", "only servers know "})
    CHECK_FALSE(passes_by(scope::open, wrong));
}

TEST_CASE("a long-lived caller is checked against its current permissions") {
  test::account_tables tables;
  tables.put_user_who_may("ann", "a", "r");
  test::fake_node node;
  node.table_snapshot = [&] { return tables.table_snapshot(); };
  authenticator_settings settings;
  settings.token_key = test::test_key();
  const authorizer by({true, false, false}, node,
                      std::make_shared<authenticator>(settings, node));
  const auto token = tables.token_of("ann", system_clock().wall());
  const auto before = authn(by, scope::open, {.token = token});
  const auto may_now = [&] {
    return passes(by, read_config, by.renew(before), {"a"});
  };
  CHECK(may_now());
  tables.apply(test::permission_remove("role-of-ann", "a", "r"));
  CHECK_FALSE(may_now());
  CHECK(by.renew(before).who);
  tables.apply(test::permission_put("role-of-ann", "*", "rw"));
  CHECK(may_now());
  tables.put_user("ann", "a new one", pb::UserPut::UPDATE);
  CHECK_FALSE(by.renew(before).who);
  // Where nobody is asked that does not change.
  const auto anybody = authn(by, scope::admin);
  CHECK(access::may_everything(by.renew(anybody)));
}
