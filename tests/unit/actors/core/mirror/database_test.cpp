#include <random>

#include <doctest/doctest.h>

#include "actors/core/base/database_url.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/mirror/backlog.hpp"
#include "actors/core/mirror/comparison.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/import/domain.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using imports::record;
using imports::verdict;

namespace {

constexpr partition_id only{1};
constexpr std::uint64_t import_time_ms = 7;

record config(const std::string& name, const std::string& content,
              std::uint64_t time_ms) {
  record out;
  out.mutable_key()->set_namespace_id("public");
  out.mutable_key()->set_group("g");
  out.mutable_key()->set_data_id(name);
  out.mutable_config()->set_content(content);
  out.mutable_config()->set_md5(plain_md5_hex(content));
  out.mutable_config()->set_modify_time_ms(time_ms);
  return out;
}

struct partition {
  model::applied apply(const pb::Command& command) {
    REQUIRE(model::check_command(command));
    at = at.next();
    return model::apply(command, only, at, state);
  }

  verdict::Kind take(const record& one) {
    pb::Command command;
    command.set_time_ms(import_time_ms);
    command.set_imported(to_bytes(one));
    verdict said;
    REQUIRE(said.ParseFromString(apply(command).result.data));
    return said.kind();
  }

  test::map_state state;
  log_index at;
};

pb::Command any_command(std::mt19937& dice) {
  pb::Command out;
  out.set_time_ms(dice() % 1000); // proposers' clocks differ
  const auto content = std::to_string(dice());
  const auto one = config(std::to_string(dice() % 4), content, out.time_ms());
  const auto keyed = [&one](auto* body) {
    *body->mutable_key() = one.key();
    return body;
  };
  switch (dice() % 5) {
  case 0:
    keyed(out.mutable_config_publish())->set_content(content);
    break;
  case 1:
    keyed(out.mutable_config_remove());
    break;
  case 2:
    keyed(out.mutable_gray_publish())->set_name("beta");
    break;
  case 3:
    keyed(out.mutable_gray_remove())->set_name("beta");
    break;
  default:
    out.set_imported(to_bytes(one));
  }
  return out;
}

struct mirror_in_memory {
  void follow(const mirror::backlog& work, const state_reader& state) {
    work.visit_written(state, [this](const record& one) {
      if (one.has_history())
        nids.push_back(one.history().nid());
      else
        rows[imports::key_of(one)] = one;
    });
    work.visit_removed(
        state, [this](const record& one) { rows.erase(imports::key_of(one)); });
    if (!work.kinds_to_sweep().empty())
      std::erase_if(rows, [&](const auto& row) {
        return work.is_gone(state, row.second, 1);
      });
  }

  void check_equals(const test::map_state& state) const {
    CHECK(rows.size()
          == state.count(table_id::config) + state.count(table_id::gray));
    for (const auto& [key, one] : rows)
      if (one.has_config())
        CHECK(model::config_table::get(state, key).value().content()
              == one.config().content());
      else
        CHECK(model::gray_table::get(state, key).value().modify_time_ms()
              == one.gray().modify_time_ms());
    CHECK(nids.size() == state.count(table_id::history));
    CHECK(std::ranges::is_sorted(nids));
  }

  std::map<std::string, record> rows;
  std::vector<std::uint64_t> nids;
};

} // namespace

TEST_CASE("a mirror equals the tables, by the log or without it") {
  for (unsigned seed = 0; seed < 20; ++seed) {
    CAPTURE(seed);
    std::mt19937 dice(seed);
    partition tables;
    mirror_in_memory copy;
    for (int round = 0; round < 30; ++round) {
      mirror::backlog work(only, tables.at, 5);
      for (auto left = dice() % 14; left > 0; --left) {
        const auto command = any_command(dice);
        tables.apply(command);
        CHECK(work.note(command, tables.at));
      }
      copy.follow(work, tables.state);
      copy.check_equals(tables.state);
    }
  }
}

TEST_CASE("a mirror trims no history that the tables still have") {
  partition tables;
  pb::Command command;
  *command.mutable_config_publish()->mutable_key() = config("a", "", 0).key();
  for (const unsigned time_ms : {10U, 20U}) {
    command.set_time_ms(time_ms);
    tables.apply(command);
  }
  mirror::backlog work(only, tables.at);
  CHECK(work.is_empty());
  command.mutable_history_trim()->set_before_ms(100);
  command.mutable_history_trim()->set_limit(1);
  tables.apply(command);
  work.note(command, tables.at);
  CHECK(work.trims());
  CHECK(mirror::history_begin_ms(tables.state, 100) == 20);
  CHECK(mirror::history_begin_ms(tables.state, 15) == 15);
}

TEST_CASE("an import takes what is newer, and keeps what it replaces") {
  partition tables;
  CHECK(tables.take(config("a", "one", 10)) == verdict::ADDED);
  const auto before = tables.state.rows;
  CHECK(tables.take(config("a", "one", 10)) == verdict::SAME);
  CHECK(tables.take(config("a", "older", 5)) == verdict::KEPT);
  CHECK(tables.state.rows == before);
  pb::Command own;
  own.set_time_ms(20);
  *own.mutable_config_publish()->mutable_key() = config("a", "", 0).key();
  own.mutable_config_publish()->set_content("own");
  tables.apply(own);
  CHECK(tables.take(config("a", "newer", 30)) == verdict::UPDATED);
  const auto history = model::history_table::read(tables.state, {}, {}, 1);
  CHECK(history.rows.at(0).second.content() == "own");
}

TEST_CASE("only a mirror's own rows are replaced without an operator") {
  using action = mirror::row_action;
  using mirror::action_for;
  using mirror::repair;
  for (const bool exists : {false, true})
    for (const bool has_changed : {false, true}) {
      mirror::row_facts row{.is_in_cluster = exists,
                            .is_in_database = true,
                            .has_changed = has_changed};
      CHECK(action_for(row, repair::none) == action::conflict);
      CHECK(action_for(row, repair::safe) == action::conflict);
      CHECK(action_for(row, repair::all) == action::save_and_write);
      row.is_from_cluster = true;
      CHECK(action_for(row, repair::none) == action::report);
      CHECK(action_for(row, repair::safe) == action::write);
      CHECK(action_for(row, repair::all) == action::write);
    }
  CHECK(action_for({}, repair::all) == action::none);
  CHECK(action_for({.is_in_cluster = true}, repair::safe) == action::write);
  mirror::row_facts equal{
      .is_in_cluster = true, .is_in_database = true, .is_equal = true};
  CHECK(action_for(equal, repair::all) == action::none);
  equal.has_changed = true;
  CHECK(action_for(equal, repair::safe) == action::write);
}

TEST_CASE("a dump's row is distinguished from another writer's rollback") {
  partition tables;
  pb::Command command;
  *command.mutable_config_publish()->mutable_key() = config("a", "", 0).key();
  for (const auto& [content, time_ms] :
       {std::pair{"old", 10'000U}, {"new", 20'000U}}) {
    command.set_time_ms(time_ms);
    command.mutable_config_publish()->set_content(content);
    command.mutable_config_publish()->set_md5(plain_md5_hex(content));
    tables.apply(command);
  }
  const auto was_replaced = [&tables](const record& found) {
    return mirror::was_replaced(tables.state, found, [&](const record& other) {
      return other.config().description() == found.config().description();
    });
  };
  CHECK(was_replaced(config("a", "old", 10'000)));
  CHECK_FALSE(was_replaced(config("a", "old", 30'000)));
  CHECK_FALSE(was_replaced(config("a", "other", 10'000)));
  CHECK_FALSE(was_replaced(config("a", "new", 20'000)));
  auto edited = config("a", "old", 15'000);
  edited.mutable_config()->set_description("by Nacos");
  CHECK_FALSE(was_replaced(edited));
}

TEST_CASE("both spellings of the public namespace are one permission") {
  record nacos_2;
  nacos_2.mutable_permission()->set_role("apps");
  nacos_2.mutable_permission()->set_resource(":*:*");
  nacos_2.mutable_permission()->set_action("r");
  auto nacos_3 = imports::with_public_as(nacos_2, "public");
  CHECK(nacos_3.permission().resource() == "public:*:*");
  CHECK(mirror::mirrored_key(nacos_2) == mirror::mirrored_key(nacos_3));
  auto other = nacos_2;
  other.mutable_permission()->set_resource("public2:*:*");
  CHECK(imports::with_public_as(other, "").permission().resource()
        == "public2:*:*");
  partition tables;
  CHECK(tables.take(nacos_2) == verdict::ADDED);
  CHECK(mirror::find_record(tables.state, record::kPermission,
                            mirror::mirrored_key(nacos_3)));
  nacos_3.set_keeps_nacos_access(true);
  CHECK(tables.take(nacos_3) == verdict::SAME);
  nacos_3.set_keeps_nacos_access(false); // as in the log of an older version
  CHECK(tables.take(nacos_3) == verdict::ADDED);
}

TEST_CASE("importing a user is no password change, but replacing a hash is") {
  partition tables;
  record one;
  const auto changed_at = [&](const char* name, const char* hash) {
    one.set_name(name);
    one.set_policy(record::OVERWRITE);
    one.mutable_user()->set_password_hash(hash);
    tables.take(one);
    return model::user_table::get(tables.state, imports::key_of(one))
        .value()
        .modify_time_ms();
  };
  CHECK(changed_at("of-an-old-log", "hash") == import_time_ms);
  CHECK(model::import_domain::command_set_of(to_bytes(one)) == 4);
  one.set_keeps_nacos_access(true);
  CHECK(model::import_domain::command_set_of(to_bytes(one)) == 9);
  CHECK(changed_at("shop", "hash") == 0);
  CHECK(changed_at("shop", "hash") == 0);
  CHECK(changed_at("shop", "other") == import_time_ms);
  CHECK(changed_at("disabled", "!hash") == import_time_ms);
}

TEST_CASE("invalid records stay out of the log") {
  auto wrong_digest = config("a", "one", 1);
  wrong_digest.mutable_config()->set_content("two");
  for (const auto& bytes :
       {std::string(), std::string("\xff"), to_bytes(config("", "one", 1)),
        to_bytes(wrong_digest)}) {
    pb::Command command;
    command.set_imported(bytes);
    CHECK_FALSE(model::check_command(command));
  }
}

TEST_CASE("URLs of databases") {
  const auto jdbc = parse_database_url(
      "jdbc:postgresql://a,[::1]:6432/nacos?currentSchema=s&ssl=true&other=1"
      "&serverTimezone=GMT%2B8");
  REQUIRE(jdbc);
  CHECK(jdbc->hosts == std::vector<host_port>{{"a", 5432}, {"::1", 6432}});
  CHECK(jdbc->schema == "s");
  CHECK(jdbc->tls_mode == "verify-full");
  CHECK(posix_time_zone(jdbc->time_zone) == "UTC-8");
  CHECK(posix_time_zone("-0330") == "UTC+03:30");
  const auto plain = parse_database_url("mysql://u:p@s%2F:%@h/db");
  REQUIRE(plain);
  CHECK(plain->password.text == "p@s/:%");
  CHECK(plain->hosts == std::vector<host_port>{{"h", 3306}});
  for (const auto* wrong : {"", "postgres", "postgres://h", "postgres:///db",
                            "postgres://h:x/db", "jdbc:derby://h/db"})
    CHECK_FALSE(parse_database_url(wrong));
}
