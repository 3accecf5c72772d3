#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/items.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/retention.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/check.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
namespace apollo = model::apollo;
namespace ap = pb::apollo;
namespace rp = ap::releasing;
namespace retention = apollo::retention;

namespace {

/// One application with one namespace, changed through commands.
class replica {
public:
  explicit replica(std::uint32_t active_set) {
    model::activate_set(state, active_set);
    ap::structure::Change change;
    change.add_envs("DEV");
    auto& app = *change.mutable_create_app()->mutable_app();
    app.set_app(place_.app());
    for (auto* text : {app.mutable_name(), app.mutable_org_id(),
                       app.mutable_org_name(), app.mutable_owner_name()})
      *text = "ann";
    change.mutable_create_app()->set_is_owner_known(true);
    change.mutable_create_app()->add_masters("ann");
    change.mutable_create_app()->add_secrets("secret");
    REQUIRE(run<model::apollo_structure_domain>(change));
  }

  void set(std::string_view name, int value) {
    ap::structure::Change change;
    change.mutable_put_setting()->set_env("DEV");
    change.mutable_put_setting()->set_name(std::string(name));
    change.mutable_put_setting()->set_value(std::to_string(value));
    REQUIRE(run<model::apollo_structure_domain>(change));
  }

  void edit(int times = 1) {
    for (int i = 0; i < times; ++i) {
      ap::items::Change change;
      *change.mutable_place() = place_;
      auto& put = *change.mutable_put();
      put.mutable_item()->set_key("k");
      put.mutable_item()->set_value(std::to_string(++edits_));
      put.set_may_create(true);
      put.set_may_update(true);
      REQUIRE(run<model::apollo_items_domain>(change));
    }
  }

  bool change_releases(rp::Change change) {
    *change.mutable_place() = place_;
    return run<model::apollo_releases_domain>(change);
  }

  void release(int times = 1, rp::Change change = {}) {
    change.mutable_publish()->mutable_note()->set_title("t");
    for (int i = 0; i < times; ++i)
      REQUIRE(change_releases(change));
  }

  /// Many of these changes are refused, which is fine.
  void take_step(std::uint64_t kind) {
    const auto main = apollo::namespace_at(state, place_).value();
    rp::Change change;
    if (kind >= 4)
      change.set_branch(main.branch());
    if (kind == 0)
      edit();
    else if (kind == 1)
      change.mutable_rollback()->set_release(main.release());
    else if (kind == 2)
      change.mutable_make_branch();
    else if (kind == 4)
      change.mutable_set_rules();
    else if (kind == 5)
      change.mutable_merge()->mutable_note()->set_title("t");
    else
      change.mutable_publish()->mutable_note()->set_title("t");
    change_releases(change);
  }

  void delete_app() {
    ap::structure::Change change;
    change.mutable_delete_app()->set_app(place_.app());
    REQUIRE(run<model::apollo_structure_domain>(change));
  }

  std::size_t rows_read_by_edit_and_release() {
    const auto before = state.gets + state.visited;
    edit();
    release();
    return state.gets + state.visited - before;
  }

  auto rows_without_index() const {
    auto rows = state.rows;
    std::erase_if(rows, [](const auto& row) {
      return row.first.first == retention::index_table
             || row.first.first == model::active_set_table;
    });
    return rows;
  }

  std::size_t commits() const { return state.count(apollo::commits::id); }
  std::size_t history() const { return state.count(apollo::histories::id); }

  test::map_state state;

private:
  template <class Domain>
  bool run(typename Domain::change change) {
    change.mutable_by()->set_user("ann");
    auto command = std::make_shared<pb::Command>();
    command->set_time_ms(1'000'000);
    model::pack(Domain::number, change, *command);
    if (!model::check_command(*command))
      return false;
    index_ = index_.next();
    const auto logged = model::with_command_set(command);
    return model::apply(*logged, apollo::home, index_, state).result.code
           == errc::ok;
  }

  ap::Place place_ = apollo::place_of("DEV", "shop", "default", "application");
  log_index index_;
  int edits_ = 0;
};

constexpr std::uint32_t older_set = retention::index_command_set - 1;

} // namespace

TEST_CASE("retention: a release reads as many rows at ten times the history") {
  const auto rows_read = [](int kept) {
    replica node(retention::index_command_set);
    node.set(retention::history_setting, kept);
    node.set(retention::commit_setting, kept);
    for (int i = 0; i < kept + 5; ++i)
      node.rows_read_by_edit_and_release();
    const auto rows = node.rows_read_by_edit_and_release();
    CHECK(node.history() == static_cast<std::size_t>(kept));
    CHECK(node.commits() == static_cast<std::size_t>(kept));
    return rows;
  };
  CHECK(rows_read(200) == rows_read(20));
}

TEST_CASE("retention: the index deletes what older versions delete") {
  for (unsigned seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    std::mt19937 dice(seed);
    replica older(older_set);
    replica indexed(retention::index_command_set);
    for (int step = 1; step <= 200; ++step) {
      const auto kind = dice() % 8;
      const int limit = static_cast<int>(dice() % 6);
      for (auto* node : {&older, &indexed}) {
        if (step % 20 == 0)
          node->set(retention::history_setting, limit == 0 ? -1 : limit);
        node->take_step(kind);
      }
      REQUIRE(older.rows_without_index() == indexed.rows_without_index());
    }
    CHECK(older.state.count(retention::index_table) == 0);
    CHECK(indexed.state.count(retention::index_table) > 0);
    indexed.delete_app();
    CHECK(indexed.state.count(retention::index_table) == 0);
  }
}

TEST_CASE("retention: new limits trim a long history in steps") {
  replica node(retention::index_command_set);
  node.edit(3'500);
  node.release(3'500);
  node.set(retention::history_setting, 5);
  node.set(retention::commit_setting, 5);
  for (int step = 0; step < 40; ++step) {
    const auto history_before = node.history();
    // The two commands index up to 3,000 of the 7,000 rows, and read counts.
    CHECK(node.rows_read_by_edit_and_release() < 6'000);
    CHECK(node.history() + 100 > history_before);
  }
  CHECK(node.history() == 5);
  CHECK(node.commits() == 5);
  CHECK(node.state.count(apollo::releases::id) == 6);
}

TEST_CASE("retention: commits stay unless their own limit is set") {
  replica node(older_set);
  node.set(retention::history_setting, 2);
  node.edit(10);
  node.release();
  CHECK(node.commits() == 10);
  CHECK(node.state.count(retention::index_table) == 0);
  // The setting activates the command set.
  node.set(retention::commit_setting, 2);
  node.release();
  CHECK(node.commits() == 2);
}

TEST_CASE("retention: unreleased commits stay") {
  replica node(older_set);
  node.set(retention::commit_setting, 2);
  node.edit(3);
  node.release();
  node.edit(10);
  CHECK(node.commits() == 10);
  rp::Change approved_earlier;
  auto& item =
      *approved_earlier.mutable_requested()->mutable_values()->add_all();
  item.set_key("k");
  item.set_value("4");
  node.release(1, approved_earlier);
  CHECK(node.commits() == 10);
  node.release();
  CHECK(node.commits() == 2);
}
