// Login by a company's directory, beside this server's own users.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "protocols/frontend/auth/authenticator.hpp"
#include "tests/unit/protocols/frontend/auth/account_node.hpp"

using namespace muster;
using namespace muster::common;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

using names = std::vector<std::string>;

/// Knows everybody, by one password.
class fake_directory final : public external_directory {
public:
  void log_in(std::string name, std::string password, answer then) override {
    {
      const std::lock_guard lock(mutex_);
      ++asked_;
      if (holds_) {
        held_.emplace_back(
            [this, name, password, then = std::move(then)](bool stops) mutable {
              then(stops ? away() : say(name, password));
            });
        return;
      }
    }
    then(say(name, password));
  }
  void stop() override { go_on(true); }

  void hold() {
    const std::lock_guard lock(mutex_);
    holds_ = true;
  }
  void go_on(bool stops = false) {
    std::vector<waiting> held;
    {
      const std::lock_guard lock(mutex_);
      holds_ = false;
      held.swap(held_);
    }
    for (auto& each : held)
      each(stops);
  }
  int asked() {
    const std::lock_guard lock(mutex_);
    return asked_;
  }

  std::atomic<bool> is_away{false};
  names roles; ///< of everybody

private:
  using waiting = std::move_only_function<void(bool)>;

  static result<pb::UserAdopt> away() {
    return fail(errc::unavailable, "away");
  }
  result<pb::UserAdopt> say(const std::string& name,
                            const std::string& password) const {
    if (is_away)
      return away();
    if (password != "secret")
      return fail(errc::unauthenticated, "no");
    return user_adopt("LDAP_" + name, "ldap", {"ROLE_ADMIN"}, roles)
        .user_adopt();
  }

  std::mutex mutex_;
  int asked_ = 0;
  bool holds_ = false;
  std::vector<waiting> held_;
};

struct fixture {
  fixture() {
    authenticator_settings quick;
    quick.token_key = test_key();
    quick.checker_limits.cost = quick_cost;
    quick.login_limits.of_user = {2, 10s};
    quick.directory = directory;
    by = std::make_unique<authenticator>(quick, node);
    node.tables.put_user("nacos", "right");
  }
  result<identity> log_in(const std::string& user,
                          const std::string& password) {
    return node.wait_for<result<identity>>(
        [&] { return by->log_in(user, password, "10.0.0.7"); });
  }
  /// Who is logged in; or the name of the error.
  std::string who(const std::string& user, const std::string& password) {
    const auto known = log_in(user, password);
    return known ? known->who->name
                 : std::string(to_string(known.error().code));
  }
  /// Who is known without asking anybody; empty: has to be asked.
  std::string known(const std::string& user, const std::string& password) {
    const auto found =
        by->recognise({.user = user, .password = password}, "10.0.0.7");
    return found ? (*found)->who->name : "";
  }

  std::shared_ptr<fake_directory> directory =
      std::make_shared<fake_directory>();
  account_node node;
  std::unique_ptr<authenticator> by;
};

} // namespace

TEST_CASE("directory: an authenticated caller becomes a user and is cached") {
  fixture f;
  CHECK(f.known("ann", "secret").empty());
  CHECK(f.who("ann", "secret") == "LDAP_ann");
  CHECK(f.node.tables.table_snapshot()->users().find("LDAP_ann")->source
        == "ldap");
  CHECK(f.known("ann", "secret") == "LDAP_ann");
  CHECK(f.known("ann", "Secret").empty());
  CHECK(f.directory->asked() == 1);
  // By that name there is no way in.
  CHECK(f.who("LDAP_ann", "") == "unauthenticated");
  CHECK(f.who("ann", "Secret") == "unauthenticated");
  f.node.now.passed = 60s;
  CHECK(f.known("ann", "secret").empty());
}

TEST_CASE("directory: users of this server come first") {
  fixture f;
  CHECK(f.who("nacos", "right") == "nacos");
  CHECK(f.directory->asked() == 0);
  CHECK(f.who("nacos", "secret") == "LDAP_nacos");
  CHECK(f.known("nacos", "right") == "nacos");
  CHECK(f.known("nacos", "secret") == "LDAP_nacos");
}

TEST_CASE("directory: each login refreshes the roles") {
  fixture f;
  f.node.tables.apply(user_put("nacos", pb::UserPut::FIRST_ADMIN));
  f.directory->roles = {"ROLE_ADMIN"};
  CHECK(f.log_in("ann", "secret")->who->unbounded);
  f.directory->roles.clear();
  CHECK_FALSE(f.log_in("ann", "secret")->who->unbounded);
  CHECK(f.node.changes == 2);
  CHECK(f.who("ann", "secret") == "LDAP_ann");
  CHECK(f.node.changes == 2);
}

TEST_CASE("directory: a removed user must authenticate again") {
  fixture f;
  CHECK(f.who("ann", "secret") == "LDAP_ann");
  f.node.tables.apply(user_remove("LDAP_ann"));
  CHECK(f.known("ann", "secret").empty());
  CHECK(f.who("ann", "secret") == "LDAP_ann");
  CHECK(f.known("ann", "secret") == "LDAP_ann");
}

TEST_CASE("directory: a matching name cannot take over a local user") {
  fixture f;
  f.node.tables.put_user("LDAP_ann", "right");
  const auto refused = f.log_in("ann", "secret");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == errc::unauthenticated);
  CHECK(refused.error().message
        == "user 'LDAP_ann' already exists and does not come from 'ldap'!");
}

TEST_CASE("directory: wrong passwords are counted, even during an outage") {
  fixture f;
  for (const std::string user : {"ann", "nacos"}) {
    CAPTURE(user);
    CHECK(f.who(user, "wrong") == "unauthenticated");
    CHECK(f.who(user, "wrong") == "unauthenticated");
    CHECK(f.who(user, "wrong") == "resource_exhausted");
  }
  f.node.now.passed = 60s;
  f.directory->is_away = true;
  for (int i = 0; i < 5; ++i)
    CHECK(f.who("ann", "secret") == "unavailable");
  CHECK(f.who("nacos", "right") == "nacos");
  CHECK(f.who("nacos", "wrong") == "unavailable");
  CHECK(f.who("nacos", "wrong") == "unavailable");
  CHECK(f.who("nacos", "wrong") == "resource_exhausted");
  f.directory->is_away = false;
  CHECK(f.who("ann", "secret") == "LDAP_ann");
}

TEST_CASE("directory: spellings of a name share their attempts") {
  fixture f;
  CHECK(f.who("j\u00f6rg", "secret") == "LDAP_j\u00f6rg");
  CHECK(f.who("J\u00d6RG", "wrong") == "unauthenticated");
  CHECK(f.who(" J\u00f6rg ", "wrong") == "unauthenticated");
  CHECK(f.who("j\u00f6rG", "wrong") == "resource_exhausted");
  CHECK(f.who("j\u00f6rg", "secret") == "resource_exhausted");
  CHECK(f.who("ann", "secret") == "LDAP_ann");
}

TEST_CASE("directory: a cached password cannot be guessed during an outage") {
  fixture f;
  CHECK(f.who("ann", "secret") == "LDAP_ann");
  f.directory->is_away = true;
  CHECK(f.who("ann", "guess 1") == "unavailable");
  CHECK(f.who("ann", "guess 2") == "unavailable");
  CHECK(f.who("ann", "secret") == "resource_exhausted");
}

TEST_CASE("directory: identical concurrent logins send one request") {
  const auto directory = std::make_shared<fake_directory>();
  directory->hold();
  directory_login_cache by(directory, {.callers_max = 10}, system_clock());
  names told;
  const auto ask = [&](const std::string& name) {
    by.ask(name, "secret", [&](const result<pb::UserAdopt>& said) {
      told.push_back(said ? said->name()
                          : std::string(to_string(said.error().code)));
    });
  };
  for (int i = 0; i < 9; ++i)
    ask("ann");
  ask("bob");
  CHECK(told.empty());
  ask("ann");
  CHECK(std::exchange(told, {}) == names{"resource_exhausted"});
  CHECK(directory->asked() == 2);
  directory->go_on();
  auto expected = names(9, "LDAP_ann");
  expected.emplace_back("LDAP_bob");
  CHECK(std::exchange(told, {}) == expected);
  directory->hold();
  ask("ann");
  CHECK(directory->asked() == 3);
  by.stop();
  CHECK(told == names{"unavailable"});
}
