// Users, roles, permissions and secrets: what commands do, and that it is what
// a naive reading of them says.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/administration/domain.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/describe.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"
#include "tests/unit/actors/core/random_accounts.hpp"

using namespace muster;
using namespace muster::test;

namespace {

constexpr auto create = pb::UserPut::CREATE;
constexpr auto update = pb::UserPut::UPDATE;
constexpr auto first_admin = pb::UserPut::FIRST_ADMIN;

struct account_tables : model_fixture {
  pb::UserRecord user(const std::string& name) const {
    const auto found = model::user_table::get(state, key_codec::encode(name));
    REQUIRE(found);
    return *found;
  }
  pb::Answer ask(const pb::Query& query) const {
    pb::Answer answer;
    REQUIRE(model::answer(state, query, answer));
    return answer;
  }
  /// The roles of a user, or the users of a role.
  std::vector<std::string> bound(const std::string& role,
                                 const std::string& user) const {
    pb::Query query;
    auto& what = *query.mutable_role_bindings();
    what.set_role(role);
    what.set_user(user);
    std::vector<std::string> out;
    do { // a row at a time
      const auto page = ask(query).role_bindings();
      for (const auto& row : page.rows())
        out.push_back(role.empty() ? row.role() : row.user());
      what.set_from(page.next());
    } while (!what.from().empty());
    return out;
  }
};

using names = std::vector<std::string>;

std::string fault(const pb::Command& command) {
  const auto checked = model::check_command(command);
  return checked ? std::string() : checked.error().message;
}

} // namespace

TEST_CASE_FIXTURE(account_tables,
                  "accounts: refusals use Nacos' error messages") {
  apply(user_put("nacos", first_admin));
  apply(user_put("bob"));
  apply(role_bind("dev", "bob"));
  const auto before = state.rows;
  struct row {
    pb::Command command;
    errc code;
    std::string message;
  };
  for (const auto& r : std::vector<row>{
           {user_put("bob"), errc::already_exists, "user 'bob' already exist!"},
           {user_put("eve", update), errc::not_found, "user eve not exist!"},
           {user_put("eve", first_admin), errc::already_exists,
            "have admin user cannot use it."},
           {user_remove("nacos"), errc::failed_precondition,
            "cannot delete admin: nacos"},
           {role_bind("dev", "eve"), errc::not_found, "user 'eve' not found!"},
           {role_bind("ROLE_ADMIN", "bob"), errc::failed_precondition,
            "role 'ROLE_ADMIN' is not permitted to create!"},
           {role_bind("dev", "bob"), errc::already_exists,
            "user 'bob' already bound to the role 'dev'!"},
           {role_unbind("ROLE_ADMIN"), errc::failed_precondition,
            "role 'ROLE_ADMIN' is not permitted to delete!"},
           {role_unbind("ROLE_ADMIN", "nacos"), errc::failed_precondition,
            "role 'ROLE_ADMIN' is not permitted to delete!"},
           {permission_put("ops", "*:*:*", "r"), errc::not_found,
            "role ops not found!"},
           {permission_put("ROLE_ADMIN", "*:*:*", "r"),
            errc::failed_precondition,
            "role 'ROLE_ADMIN' is not permitted to change!"},
       }) {
    CAPTURE(r.message);
    const auto done = apply(r.command);
    CHECK(done.result.code == r.code);
    CHECK(done.result.message == r.message);
    CHECK(done.events.empty());
  }
  CHECK(state.rows == before);
}

TEST_CASE_FIXTURE(account_tables, "accounts: of twenty one becomes the first "
                                  "administrator") {
  apply(user_put("admin7", create, "old"));
  names won;
  for (int n = 0; n < 20; ++n) {
    const auto name = "admin" + std::to_string((n + 7) % 20);
    if (apply(user_put(name, first_admin, "new")).result.code == errc::ok)
      won.push_back(name);
  }
  CHECK(won == names{"admin7"});
  CHECK(bound("ROLE_ADMIN", "") == won);
  CHECK(user("admin7").password_hash() == "new");
  CHECK(state.count(table_id::user) == 1);
}

TEST_CASE_FIXTURE(account_tables,
                  "accounts: what a token names changes with the password") {
  apply(user_put("bob"));
  CHECK(user("bob").credentials() == 1);
  auto moved = user_put("bob", update);
  moved.mutable_user_put()->clear_password_hash();
  moved.mutable_user_put()->set_source("ldap");
  now = 2'000;
  apply(moved);
  CHECK(user("bob").credentials() == 1);
  CHECK(user("bob").password_hash() == "hash");
  CHECK(user("bob").source() == "ldap");
  CHECK(user("bob").revision() == 2);
  CHECK(user("bob").create_time_ms() == 1'000);
  CHECK(user("bob").modify_time_ms() == 2'000);
  apply(user_put("bob", update, ""));
  CHECK(user("bob").credentials() == 3);
  CHECK(user("bob").password_hash().empty());
  CHECK(user("bob").source() == "ldap");

  // Also with a user that is another one, and has none.
  apply(user_remove("bob"));
  auto again = user_put("bob");
  again.mutable_user_put()->clear_password_hash();
  apply(again);
  CHECK(user("bob").credentials() == 5);
}

TEST_CASE_FIXTURE(account_tables, "accounts: a profile ends with its user") {
  for (const auto* name : {"ann", "bob"}) {
    apply(user_put(name));
    state.put(model::user_profile_table, key_codec::encode(name), "email");
  }
  apply(user_remove("ann"));
  CHECK(state.count(model::user_profile_table) == 2);
  model::activate_set(state, model::profile_removal_command_set);
  apply(user_remove("bob"));
  CHECK(state.count(model::user_profile_table) == 1);
}

TEST_CASE_FIXTURE(account_tables, "accounts: deletes cascade to roles and "
                                  "permissions") {
  for (const auto* name : {"bob", "eve"}) {
    apply(user_put(name));
    apply(role_bind("dev", name));
    apply(role_bind("ops", name));
  }
  apply(permission_put("dev", "*:*:*", "r"));
  CHECK(apply(permission_put("dev", "*:*:*", "r")).result.existed);
  apply(permission_put("ops", "*:*:*", "rw"));

  CHECK(apply(user_remove("bob")).result.existed);
  CHECK_FALSE(apply(user_remove("bob")).result.existed);
  apply(user_put("bob"));
  CHECK(bound("", "bob").empty());
  CHECK(bound("", "eve") == names{"dev", "ops"});

  // A role may change hands.
  CHECK(apply(role_unbind("dev", "eve")).result.existed);
  CHECK_FALSE(apply(role_unbind("dev", "eve")).result.existed);
  CHECK(state.count(table_id::permission) == 2);
  apply(role_bind("dev", "bob"));
  CHECK(apply(role_unbind("dev")).result.existed);
  CHECK_FALSE(apply(role_unbind("dev")).result.existed);
  CHECK(bound("", "bob").empty());
  pb::Query query;
  query.mutable_permissions()->set_limit(10);
  const auto left = ask(query).permissions();
  REQUIRE(left.rows_size() == 1);
  CHECK(left.rows(0).role() == "ops");
  CHECK(left.rows(0).resource() == "*:*:*");
  CHECK(left.rows(0).action() == "rw");
}

TEST_CASE_FIXTURE(account_tables, "accounts: an external user has its "
                                  "provider's roles and no password") {
  apply(user_put("nacos", first_admin));
  const names managed{"ROLE_ADMIN", "dev"};
  CHECK_FALSE(
      apply(user_adopt("bob", "ldap", managed, managed)).result.existed);
  CHECK(user("bob").source() == "ldap");
  CHECK(user("bob").password_hash().empty());
  CHECK(user("bob").credentials() == 2);
  CHECK(bound("", "bob") == managed);

  // What is so already changes no row.
  const auto before = state.rows;
  const auto again = apply(user_adopt("bob", "ldap", managed, managed));
  CHECK(again.result.existed);
  CHECK(again.events.empty());
  CHECK(state.rows == before);

  // Roles that were given here stay.
  apply(role_bind("ops", "bob"));
  apply(user_adopt("bob", "ldap", managed, {"dev"}));
  CHECK(bound("", "bob") == names{"dev", "ops"});
  apply(user_adopt("bob", "ldap", managed));
  CHECK(bound("", "bob") == names{"ops"});
  CHECK(user("bob").revision() == 2);
}

TEST_CASE_FIXTURE(account_tables, "accounts: the last administrator stays one, "
                                  "so that no stranger can become the first") {
  const names managed{"ROLE_ADMIN", "dev"};
  apply(user_adopt("ann", "ldap", managed, managed));
  apply(user_adopt("ann", "ldap", managed));
  CHECK(bound("", "ann") == names{"ROLE_ADMIN"});
  CHECK(apply(user_put("nacos", first_admin)).result.code
        == errc::already_exists);
  apply(user_adopt("bob", "ldap", managed, managed));
  apply(user_adopt("ann", "ldap", managed));
  CHECK(bound("", "ann").empty());
}

TEST_CASE_FIXTURE(account_tables, "accounts: an external user gets no local "
                                  "password") {
  apply(user_adopt("bob", "ldap"));
  const auto done = apply(user_put("bob", update));
  CHECK(done.result.code == errc::failed_precondition);
  CHECK(done.result.message
        == "the password of user 'bob' is managed by 'ldap'!");
  CHECK(user("bob").password_hash().empty());
  // That ends the tokens.
  CHECK(apply(user_put("bob", update, "")).result.code == errc::ok);
  CHECK(user("bob").credentials() == 3);

  // The first administrator is created with a password.
  CHECK(apply(user_put("bob", first_admin)).result.code == errc::ok);
  CHECK(user("bob").source().empty());
  CHECK(apply(user_adopt("bob", "ldap")).result.code == errc::already_exists);
}

TEST_CASE_FIXTURE(account_tables, "accounts: an external administrator can be "
                                  "removed, but not the last") {
  apply(user_adopt("bob", "ldap", {"ROLE_ADMIN"}, {"ROLE_ADMIN"}));
  CHECK(apply(user_remove("bob")).result.message == "cannot delete admin: bob");
  apply(user_adopt("eve", "ldap", {"ROLE_ADMIN"}, {"ROLE_ADMIN"}));
  CHECK(apply(user_remove("bob")).result.code == errc::ok);
  CHECK(bound("ROLE_ADMIN", "") == names{"eve"});
}

TEST_CASE_FIXTURE(account_tables,
                  "accounts: no other system takes a user over, "
                  "nor an administrator's role from one") {
  apply(user_put("nacos", first_admin));
  apply(user_adopt("bob", "ldap"));
  const auto before = state.rows;
  const auto refusal = [this](const pb::Command& command) {
    const auto done = apply(command);
    CHECK(done.events.empty());
    return std::pair{done.result.code, done.result.message};
  };
  CHECK(refusal(user_adopt("nacos", "ldap", {"ROLE_ADMIN"}))
        == std::pair{
            errc::already_exists,
            std::string("user 'nacos' already exists and does not come from "
                        "'ldap'!")});
  CHECK(refusal(user_adopt("bob", "oidc:x")).first == errc::already_exists);
  CHECK(refusal(user_adopt("eve", "ldap", {}, {}, true))
        == std::pair{errc::not_found, std::string("user eve not exist!")});
  CHECK(state.rows == before);
  CHECK(apply(user_adopt("bob", "ldap", {}, {}, true)).result.code == errc::ok);
}

TEST_CASE_FIXTURE(account_tables, "accounts: the first generated secret "
                                  "stays") {
  CHECK_FALSE(apply(secret_draw("token", "one")).result.existed);
  const auto late = apply(secret_draw("token", "two"));
  CHECK(late.result.code == errc::ok);
  CHECK(late.result.existed);
  CHECK(late.events.empty());
  const auto kept =
      model::secret_table::get(state, key_codec::encode(std::string("token")));
  REQUIRE(kept);
  CHECK(kept->value() == "one");
}

TEST_CASE_FIXTURE(account_tables, "accounts: only non-index rows cause "
                                  "events") {
  const auto done = apply(user_put("bob", first_admin));
  REQUIRE(done.events.size() == 2);
  CHECK(std::get<model::row_changed>(done.events[0].what)
        == model::row_changed{table_id::user,
                              key_codec::encode(std::string("bob")), false});
  CHECK(std::get<model::row_changed>(done.events[1].what).table
        == table_id::role_binding);
}

TEST_CASE("accounts: name lengths and actions are validated") {
  CHECK(fault(user_put(std::string(256, 'x'))).empty());
  CHECK(fault(user_put("")) == "username is missing");
  CHECK(fault(user_put(std::string(257, 'x')))
        == "username is longer than 256 bytes");
  CHECK(fault(user_put("x", create, "")).empty());
  CHECK(fault(user_put("x", first_admin, "")) == "password is missing");
  CHECK(fault(user_put("x", create, std::string(513, 'x')))
        == "hash of the password is longer than 512 bytes");
  CHECK(fault(user_remove("")) == "username is missing");
  CHECK(fault(role_bind("", "x")) == "role is missing");
  CHECK(fault(role_bind("x", "")) == "username is missing");
  CHECK(fault(role_unbind("x")).empty());
  CHECK(fault(role_unbind(std::string(257, 'x')))
        == "role is longer than 256 bytes");
  CHECK(fault(permission_put("x", std::string(512, '*'), "rw")).empty());
  CHECK(fault(permission_put("x", std::string(513, '*'), "rw"))
        == "resource is longer than 512 bytes");
  CHECK(fault(permission_put("x", "", "rw")) == "resource is missing");
  for (const auto* action : {"", "wr", "x", "rww"})
    CHECK(fault(permission_put("x", "*", action))
          == "action must be r, w or rw");
  CHECK(fault(secret_draw("x", "")) == "secret is missing");
  CHECK(fault(user_adopt("", "ldap")) == "username is missing");
  CHECK(fault(user_adopt("x", "")) == "source is missing");
  CHECK(fault(user_adopt("x", "ldap", {"a", "b"}, {"b"})).empty());
  CHECK(fault(user_adopt("x", "ldap", {""})) == "role is missing");
  CHECK(fault(user_adopt("x", "ldap", {"a"}, {"b"}))
        == "role 'b' is not managed by the identity provider");
  CHECK(fault(user_adopt("x", "ldap", names(257, "a")))
        == "more than 256 roles");
}

TEST_CASE("accounts: the log names who and what, and no secret") {
  CHECK(model::describe(user_put("bob", create, "s3cret"))
        == "user put name=bob");
  CHECK(model::describe(secret_draw("token", "s3cret"))
        == "secret draw name=token");
  CHECK(model::describe(user_adopt("bob", "ldap", {"a", "b"}, {"b"}))
        == "user adopt name=bob roles=b");
  CHECK(model::describe(role_bind("dev", "bob"))
        == "role bind role=dev user=bob");
  CHECK(model::describe(permission_put("dev", "*:*:*", "r"))
        == "permission put role=dev resource=*:*:* action=r");
}

TEST_CASE_FIXTURE(account_tables, "accounts: users are shown by pages, without "
                                  "their passwords") {
  for (const auto* name : {"c", "a", "b"})
    apply(user_put(name, create, "s3cret"));
  pb::Query query;
  query.mutable_users()->set_limit(2);
  const auto first = ask(query);
  REQUIRE(first.users().rows_size() == 2);
  CHECK(first.users().rows(1).name() == "b");
  CHECK(first.SerializeAsString().find("s3cret") == std::string::npos);
  query.mutable_users()->set_from(first.users().next());
  const auto rest = ask(query).users();
  REQUIRE(rest.rows_size() == 1);
  CHECK(rest.rows(0).name() == "c");
  CHECK(rest.next().empty());
}

namespace {

/// What commands have to do, as simply as it can be written down.
struct naive_accounts {
  using text = std::string;
  struct user {
    text hash;
    text source;
    std::uint64_t credentials = 0;
    bool operator==(const user&) const = default;
  };
  std::map<text, user> users;
  std::set<std::pair<text, text>> bindings; ///< role, user
  std::set<std::array<text, 3>> permissions;
  std::map<text, text> secrets;
  bool operator==(const naive_accounts&) const = default;

  bool has_role(const text& role) const {
    for (const auto& [each, _] : bindings)
      if (each == role)
        return true;
    return false;
  }

  bool apply(const pb::UserPut& c, std::uint64_t index) {
    const bool known = users.contains(c.name());
    auto source = c.source();
    if (!c.has_source() && known && c.mode() != first_admin)
      source = users[c.name()].source;
    if (c.mode() == create && known)
      return false;
    if (c.mode() == update && !known)
      return false;
    if (c.mode() == first_admin && has_role("ROLE_ADMIN"))
      return false;
    if (!c.password_hash().empty() && !source.empty())
      return false;
    if (c.mode() == first_admin)
      bindings.emplace("ROLE_ADMIN", c.name());
    auto& one = users[c.name()];
    if (c.has_password_hash())
      one.hash = c.password_hash();
    if (c.has_password_hash() || !known)
      one.credentials = index;
    one.source = source;
    return true;
  }
  bool apply(const pb::UserRemove& c) {
    const auto admins = std::ranges::count_if(
        bindings, [](const auto& each) { return each.first == "ROLE_ADMIN"; });
    if (bindings.contains({"ROLE_ADMIN", c.name()})
        && (admins == 1 || users[c.name()].source.empty()))
      return false;
    users.erase(c.name());
    std::erase_if(bindings,
                  [&](const auto& each) { return each.second == c.name(); });
    return true;
  }
  bool apply(const pb::RoleBind& c) {
    return c.role() != "ROLE_ADMIN" && users.contains(c.user())
           && bindings.emplace(c.role(), c.user()).second;
  }
  bool apply(const pb::RoleUnbind& c) {
    if (c.role() == "ROLE_ADMIN")
      return false;
    std::erase_if(bindings, [&](const auto& each) {
      return each.first == c.role()
             && (c.user().empty() || each.second == c.user());
    });
    if (c.user().empty())
      std::erase_if(permissions,
                    [&](const auto& each) { return each[0] == c.role(); });
    return true;
  }
  bool apply(const pb::PermissionPut& c) {
    if (c.role() == "ROLE_ADMIN" || !has_role(c.role()))
      return false;
    permissions.insert({c.role(), c.resource(), c.action()});
    return true;
  }
  bool apply(const pb::UserAdopt& c, std::uint64_t index) {
    const auto known = users.find(c.name());
    if (known == users.end() ? c.must_exist()
                             : known->second.source != c.source())
      return false;
    users.try_emplace(c.name(), user{"", c.source(), index});
    const bool had_admin = has_role("ROLE_ADMIN");
    for (const auto& role : c.managed_roles())
      bindings.erase({role, c.name()});
    for (const auto& role : c.roles())
      bindings.emplace(role, c.name());
    if (had_admin && !has_role("ROLE_ADMIN"))
      bindings.emplace("ROLE_ADMIN", c.name());
    return true;
  }
  /// False: refused.
  bool apply(const pb::Command& c, std::uint64_t index) {
    if (c.has_user_adopt())
      return apply(c.user_adopt(), index);
    if (c.has_user_put())
      return apply(c.user_put(), index);
    if (c.has_user_remove())
      return apply(c.user_remove());
    if (c.has_role_bind())
      return apply(c.role_bind());
    if (c.has_role_unbind())
      return apply(c.role_unbind());
    if (c.has_permission_put())
      return apply(c.permission_put());
    if (c.has_permission_remove()) {
      const auto& r = c.permission_remove();
      permissions.erase({r.role(), r.resource(), r.action()});
    } else {
      secrets.emplace(c.secret_draw().name(), c.secret_draw().value());
    }
    return true;
  }
};

/// What the tables hold.
naive_accounts stored(const state_reader& state) {
  naive_accounts out;
  const auto all = all_account_rows(state, 3);
  for (const auto& row : all.rows()) {
    const auto& key = row.key().key();
    REQUIRE(row.has_record());
    switch (static_cast<table_id>(row.key().table())) {
    case table_id::user: {
      const auto r = model::user_table::parse(row.record());
      out.users[model::parse_name_key(key)] = {r.password_hash(), r.source(),
                                               r.credentials()};
      break;
    }
    case table_id::role_binding: {
      const auto [role, user] = model::parse_role_binding_key(key);
      out.bindings.emplace(role, user);
      break;
    }
    case table_id::permission: {
      const auto [role, resource, action] = model::parse_permission_key(key);
      out.permissions.insert({role, resource, action});
      break;
    }
    default:
      out.secrets[model::parse_name_key(key)] =
          model::secret_table::parse(row.record()).value();
    }
  }
  return out;
}

} // namespace

TEST_CASE("accounts: random commands match a reference model") {
  std::size_t refused = 0;
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    account_tables tables;
    naive_accounts expected;
    account_commands commands(seed);
    for (int n = 0; n < 200; ++n) {
      const auto command = commands.next();
      CAPTURE(command.ShortDebugString());
      const auto done = tables.apply(command);
      const auto is_fine = expected.apply(command, tables.last);
      refused += is_fine ? 0 : 1;
      REQUIRE((done.result.code == errc::ok) == is_fine);
      REQUIRE(stored(tables.state) == expected);
    }
    for (const auto& [user, _] : expected.users) {
      names roles;
      for (const auto& [role, whose] : expected.bindings)
        if (whose == user)
          roles.push_back(role);
      CHECK(tables.bound("", user) == roles);
    }
    CHECK(tables.state.count(table_id::role_by_user)
          == expected.bindings.size());
  }
  CHECK(refused > 500);
}

TEST_CASE_FIXTURE(account_tables,
                  "accounts: an administrator with a local password stays") {
  const auto remove = [this](const std::string& name) {
    model::administration_domain::change change;
    change.set_remove_administrator(name);
    pb::Command command;
    model::pack(model::administration_domain::number, change, command);
    return apply(command).result;
  };
  apply(user_put("nacos", first_admin));
  pb::Command adoption;
  auto& external = *adoption.mutable_user_adopt();
  external.set_name("LDAP_ann");
  external.set_source("ldap");
  external.add_managed_roles("ROLE_ADMIN");
  external.add_roles("ROLE_ADMIN");
  apply(adoption);
  CHECK(remove("nacos").message.contains("with a password of its own"));
  CHECK(bound("ROLE_ADMIN", "") == names{"LDAP_ann", "nacos"});
  CHECK(remove("LDAP_ann").existed);
  CHECK(bound("ROLE_ADMIN", "") == names{"nacos"});
  CHECK(bound("", "LDAP_ann").empty());
}
