// Users for whom another system vouches.
#include <memory>
#include <string>
#include <vector>

#include "protocols/frontend/auth/authenticator.hpp"
#include "tests/unit/protocols/frontend/auth/account_node.hpp"

using namespace muster;
using namespace muster::common;
using namespace muster::test;

namespace {

using names = std::vector<std::string>;

struct fixture {
  fixture() {
    authenticator_settings quick;
    quick.token_key = test_key();
    quick.checker_limits.cost = quick_cost;
    by = std::make_unique<authenticator>(quick, node);
  }
  result<identity> adopt(const pb::Command& as) {
    return node.wait_for<result<identity>>(
        [&] { return by->adopt(as.user_adopt()); });
  }

  account_node node;
  std::unique_ptr<authenticator> by;
};

} // namespace

TEST_CASE("adoption: the first login makes the user, later ones only what has "
          "changed") {
  fixture f;
  const names managed{"ROLE_ADMIN", "dev"};
  const auto bob = f.adopt(user_adopt("bob", "oidc:x", managed, {"dev"}));
  REQUIRE(bob);
  CHECK(bob->who->name == "bob");
  CHECK_FALSE(bob->who->unbounded);
  CHECK(f.by->still_counts(*bob));
  CHECK(f.node.changes == 1);
  CHECK(f.adopt(user_adopt("bob", "oidc:x", managed, {"dev"})));
  CHECK(f.node.changes == 1);
  const auto admin = f.adopt(user_adopt("bob", "oidc:x", managed, managed));
  REQUIRE(admin);
  CHECK(admin->who->unbounded);
  CHECK(f.node.changes == 2);
  const auto token = f.node.wait_for<result<std::string>>(
      [&] { return f.by->make_token(*admin); });
  REQUIRE(token);
  const auto known = f.by->recognise({.token = *token});
  REQUIRE(known);
  CHECK((*known)->who->name == "bob");
}

TEST_CASE("adoption: a user of another source cannot be taken over") {
  fixture f;
  f.node.tables.put_user("ann", "right");
  CHECK(f.adopt(user_adopt("ann", "ldap")).error().code
        == errc::already_exists);
  CHECK(f.adopt(user_adopt("bob", "ldap", {}, {}, true)).error().code
        == errc::not_found);
  CHECK(f.node.changes == 0);
  f.node.table_snapshot = [] { return nullptr; };
  CHECK(f.adopt(user_adopt("bob", "ldap")).error().code == errc::unavailable);
}
