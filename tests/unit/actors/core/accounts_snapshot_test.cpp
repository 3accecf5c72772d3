// What a node knows of its accounts: Nacos' permissions as policies, and a book
// that goes from change to change.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/accounts/adoption.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"
#include "tests/unit/actors/core/random_accounts.hpp"

using namespace muster;
using namespace muster::test;
using access::action;

namespace {

constexpr std::array asked_actions{action::read, action::list, action::write};

bool allows(const accounts::permission& granted, action what,
            std::string_view resource) {
  const std::array all{granted};
  return accounts::build_access_role("r", all)->find(what, resource).says
         == access::verdict::allowed;
}

bool matches(std::string_view pattern, std::string_view text) {
  if (pattern.empty())
    return text.empty();
  if (pattern[0] == '*')
    return matches(pattern.substr(1), text)
           || (!text.empty() && matches(pattern, text.substr(1)));
  return !text.empty() && pattern[0] == text[0]
         && matches(pattern.substr(1), text.substr(1));
}

/// Nacos' rule, word for word.
bool naive_may(const std::vector<accounts::permission>& granted, action what,
               const std::string& resource) {
  return !resource.starts_with("console/")
         && std::ranges::any_of(granted, [&](const auto& one) {
              const auto pattern = one.resource.starts_with(':')
                                       ? "public" + one.resource
                                       : one.resource;
              return one.action.contains(what == action::write ? 'w' : 'r')
                     && matches(pattern, resource);
            });
}

struct bookkeeper : model_fixture {
  accounts::table_snapshot table_snapshot;
  /// Rows that changed since the book was made.
  pb::Query changed;

  void note(const pb::Command& command) {
    for (const auto& e : apply(command).events) {
      const auto& row = std::get<model::row_changed>(e.what);
      auto& key = *changed.mutable_account_rows()->add_keys();
      key.set_table(static_cast<std::uint32_t>(row.table));
      key.set_key(row.key);
    }
  }
  void catch_up() {
    if (changed.account_rows().keys().empty())
      return;
    pb::Answer answer;
    REQUIRE(model::answer(state, changed, answer));
    table_snapshot = table_snapshot.with(answer.account_rows());
    changed.Clear();
  }
  void change(const pb::Command& command) {
    note(command);
    catch_up();
  }
  accounts::table_snapshot anew() const {
    return accounts::table_snapshot{}.with(all_account_rows(state, 1'000));
  }
};

/// All that a book says, with what each user may do there.
std::vector<std::string> told(const accounts::table_snapshot& table_snapshot,
                              const std::vector<std::string>& resources) {
  std::vector<std::string> out;
  const auto add = [&out](const auto&... parts) {
    out.emplace_back();
    ((out.back() += std::string(parts) + '|'), ...);
  };
  table_snapshot.users().visit({}, [&](const accounts::user& u) {
    add("user", u.name, u.password_hash, u.source,
        std::to_string(u.credentials.value));
    const auto who = table_snapshot.directory()->find(u.name);
    REQUIRE(who);
    add(who->name, who->unbounded ? "admin" : "");
    for (const auto& each : resources)
      for (const auto what : asked_actions)
        out.back() +=
            access::caller{.who = who, .from = {}}.may(what, each) ? 'y' : 'n';
    return true;
  });
  table_snapshot.roles_of_users().visit({}, [&](const accounts::user_roles& u) {
    for (const auto& role : u.roles)
      add("has", u.name, role);
    return true;
  });
  table_snapshot.roles().visit({}, [&](const accounts::role& r) {
    for (const auto& each : r.permissions)
      add("may", r.name, each.resource, each.action);
    return true;
  });
  table_snapshot.secrets().visit({}, [&](const accounts::secret& s) {
    add("secret", s.name, s.value);
    return true;
  });
  return out;
}

} // namespace

TEST_CASE("accounts: permissions mean what they mean to Nacos") {
  struct row {
    const char* resource;
    const char* allowed;
    action what;
    const char* asked;
    bool may;
  };
  for (const auto& r : std::vector<row>{
           {"public:*:*", "r", action::read, "public:G:config/a", true},
           {"public:*:*", "r", action::list, "public:G:config/a", true},
           {"public:*:*", "r", action::write, "public:G:config/a", false},
           {"public:*:*", "r", action::read, "dev:G:config/a", false},
           {"public:*:*", "r", action::read, "public:*:naming/*", true},
           {"*:*:*", "rw", action::write, "dev:G:naming/web", true},
           {"*:*:*", "w", action::read, "dev:G:naming/web", false},
           {"ns:g:config/app*", "rw", action::write, "ns:g:config/app", true},
           {"ns:g:config/app*", "rw", action::write, "ns:g:config/app.yml",
            true},
           {"ns:g:config/app*", "rw", action::write, "ns:g:config/ap", false},
           {":g:config/a", "r", action::read, "public:g:config/a", true},
           {":g:config/a", "r", action::read, ":g:config/a", false},
           {":g:config/a", "r", action::read, "public:g:config/ab", false},
           {"a.b:(*", "r", action::read, "a.b:(c", true},
           {"a.b:*", "r", action::read, "aXb:c", false},
           {"*", "rw", action::read, "anything", true},
           {"*", "rw", action::read, "console/users", false},
           {"console/*", "rw", action::write, "console/users", false},
           {"console/users", "rw", action::write, "console/users", false},
           {"console*", "rw", action::write, "console/users", false},
           {"console*", "rw", action::write, "consoles", true},
       }) {
    CAPTURE(r.resource);
    CAPTURE(r.asked);
    CHECK(allows({r.resource, r.allowed}, r.what, r.asked) == r.may);
  }
}

TEST_CASE("accounts: random permissions match a reference model") {
  std::size_t allowed = 0;
  for (unsigned seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    account_commands chance(seed);
    std::vector<accounts::permission> granted;
    for (auto left = chance.below(6); left > 0; --left)
      granted.push_back(
          {chance.resource(), std::array{"r", "w", "rw"}[chance.below(3)]});
    const auto granted_role = accounts::build_access_role("r", granted);
    for (int n = 0; n < 30; ++n) {
      const auto resource = chance.resource();
      const auto what = asked_actions[chance.below(asked_actions.size())];
      CAPTURE(resource);
      const auto may = naive_may(granted, what, resource);
      allowed += may ? 1 : 0;
      REQUIRE(
          (granted_role->find(what, resource).says == access::verdict::allowed)
          == may);
    }
  }
  CHECK(allowed > 300);
}

TEST_CASE("accounts: a changed role matches a reference model") {
  account_commands chance(1);
  std::vector<accounts::permission> granted;
  auto granted_role = *accounts::build_access_role("r", granted);
  for (int step = 0; step < 1'000; ++step) {
    CAPTURE(step);
    if (granted.size() > chance.below(10)) {
      std::swap(granted[chance.below(granted.size())], granted.back());
      if (const auto policy = accounts::policy_of(granted.back()))
        granted_role.remove(*policy);
      granted.pop_back();
    } else {
      granted.push_back({chance.resource(), chance.below(2) == 0 ? "r" : "w"});
      if (const auto policy = accounts::policy_of(granted.back()))
        granted_role.add(*policy);
    }
    for (const auto what : asked_actions) {
      const auto resource = chance.resource();
      REQUIRE(
          (granted_role.find(what, resource).says == access::verdict::allowed)
          == naive_may(granted, what, resource));
    }
  }
}

TEST_CASE("accounts: an incrementally updated snapshot equals a reloaded one") {
  const std::vector<std::string> resources{"public:a", "dev:b",
                                           "public:console", "console/a", "x"};
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    bookkeeper b;
    account_commands commands(seed);
    for (int n = 0; n < 100; ++n) {
      for (auto some = commands.below(4); some > 0; --some)
        b.note(commands.next());
      // The order in which they came does not matter.
      auto& keys = *b.changed.mutable_account_rows()->mutable_keys();
      std::reverse(keys.begin(), keys.end());
      b.catch_up();
      REQUIRE(told(b.table_snapshot, resources) == told(b.anew(), resources));
    }
    CHECK(b.table_snapshot.users().size() == b.state.count(table_id::user));
  }
}

TEST_CASE("accounts: the snapshot predicts the result of adopting a user") {
  std::array<std::size_t, 3> seen{}; // refused, something to do, nothing
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    bookkeeper b;
    account_commands commands(seed);
    for (int n = 0; n < 200; ++n) {
      const auto command = commands.next();
      CAPTURE(command.ShortDebugString());
      const auto expected =
          command.has_user_adopt()
              ? accounts::is_adopted(b.table_snapshot, command.user_adopt())
              : result<bool>{false};
      const auto done = b.apply(command);
      b.table_snapshot = b.anew();
      if (!command.has_user_adopt())
        continue;
      if (expected) {
        REQUIRE(done.result.code == errc::ok);
        REQUIRE(*expected == done.events.empty());
      } else {
        REQUIRE(expected.error().code == done.result.code);
        REQUIRE(expected.error().message == done.result.message);
      }
      ++seen[expected ? 1 + static_cast<std::size_t>(*expected) : 0];
    }
  }
  for (const auto times : seen)
    CHECK(times > 20);
}

TEST_CASE_FIXTURE(bookkeeper, "accounts: roles grant permissions, and an "
                              "administrator has all") {
  change(user_put("nacos", pb::UserPut::FIRST_ADMIN));
  change(user_put("bob"));
  change(role_bind("dev", "bob"));
  const auto may = [this](const char* who, const char* resource) {
    const auto found = table_snapshot.directory()->find(who);
    return found
           && access::caller{.who = found, .from = {}}.may(action::read,
                                                           resource);
  };
  CHECK(may("nacos", "console/users"));
  CHECK_FALSE(may("bob", "dev:g:config/a"));
  change(permission_put("dev", "dev:*:*", "r"));
  CHECK(may("bob", "dev:g:config/a"));
  CHECK_FALSE(may("bob", "public:g:config/a"));
  change(role_unbind("dev"));
  CHECK_FALSE(may("bob", "dev:g:config/a"));
  change(user_remove("bob"));
  CHECK(table_snapshot.directory()->find("bob") == nullptr);
}

TEST_CASE_FIXTURE(bookkeeper, "accounts: the next snapshot shares unchanged "
                              "data") {
  for (int n = 0; n < 2'000; ++n)
    note(user_put("user" + std::to_string(n)));
  catch_up();
  change(role_bind("dev", "user7"));
  change(role_bind("ops", "user8"));
  const auto before = table_snapshot;

  // Who may do what is the same with another password.
  change(user_put("user7", pb::UserPut::UPDATE, "other"));
  CHECK(table_snapshot.directory() == before.directory());
  CHECK(before.users().find("user7")->password_hash == "hash");
  CHECK(table_snapshot.users().find("user7")->password_hash == "other");
  CHECK(table_snapshot.users().find("user8") == before.users().find("user8"));

  change(permission_put("dev", "*:*:*", "r"));
  std::size_t others = 0;
  table_snapshot.users().visit({}, [&](const accounts::user& each) {
    const auto is_same = table_snapshot.directory()->find(each.name)
                         == before.directory()->find(each.name);
    others += is_same ? 0 : 1;
    return true;
  });
  CHECK(others == 1);
  CHECK(before.directory()->find("user7")->roles.empty());
  CHECK(table_snapshot.directory()->find("user7")->roles.size() == 1);
}
