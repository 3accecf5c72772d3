#include "actors/core/config/finder.hpp"

#include <algorithm>
#include <random>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/queries.hpp"
#include "actors/core/model/config/tables.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;

namespace {

using question = pb::ConfigQuestion;
using ids = std::vector<std::uint64_t>;

constexpr auto domain = model::config_admin_domain::number;
/// More than two portions.
constexpr std::uint64_t many = 5'000;

pb::ConfigKey key_for(std::uint64_t name) {
  pb::ConfigKey key;
  key.set_namespace_id("n");
  key.set_group("g");
  key.set_data_id(std::to_string(name));
  return key;
}

struct partition {
  test::map_state state;
  config::finder finder;
  log_index index;
  std::mt19937_64 chance{1};

  void apply(pb::Command command) {
    index = index.next();
    command.set_time_ms(index.value + chance() % 100); // clocks differ
    finder.apply(command, partition_id{1}, index, state);
  }
  void publish(std::uint64_t name) {
    pb::Command command;
    *command.mutable_config_publish()->mutable_key() = key_for(name);
    command.mutable_config_publish()->set_content(chance() % 2 == 0 ? "a needle"
                                                                    : "hay");
    apply(command);
  }
  void stir() {
    for (int i = 0; i < 200; ++i) {
      publish(chance() % (2 * many));
      publish(0);
      pb::Command command;
      *command.mutable_config_remove()->mutable_key() =
          key_for(chance() % many);
      apply(command);
    }
    pb::Command trim;
    trim.mutable_history_trim()->set_before_ms(index.value);
    trim.mutable_history_trim()->set_limit(100);
    apply(trim);
  }

  pb::ConfigFindings ask(const question& what) {
    pb::Query query;
    pb::Answer answer;
    model::pack(domain, what, query);
    REQUIRE(finder.answer(state, query, answer));
    return model::unpack<pb::ConfigFindings>(domain, answer).value();
  }

  ids needles() const {
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> all;
    for (const auto& [_, row] :
         model::config_table::read(state, {}, {}, 9 * many).rows)
      all[{row.create_time_ms(), row.id()}] = row.content() != "hay";
    ids out;
    for (const auto& [place, is_needle] : all)
      if (is_needle)
        out.push_back(place.second);
    return out;
  }
  ids history(std::uint64_t name) const {
    ids out;
    for (const auto& row : model::history(
             state, model::to_config_key(key_for(name)), 0, 9 * many))
      out.push_back(row.nid());
    return out;
  }

  /// With writes between all portions, and after them.
  ids ask_amid_writes(question what) {
    what.set_limit(9 * many);
    int portions = 0;
    for (; ask(what).is_unfinished(); stir())
      REQUIRE(++portions < 20);
    CHECK(portions >= 2);
    stir();
    const auto reads = state.gets + state.scans;
    const auto found = ask(what);
    CHECK(state.gets + state.scans == reads);
    return {found.ids().begin(), found.ids().end()};
  }
};

} // namespace

TEST_CASE("finder: search results match the tables after each change") {
  partition p;
  for (std::uint64_t i = 0; i < many; ++i)
    p.publish(i);
  question what;
  what.set_kind(question::SEARCH);
  what.mutable_filter()->set_space("n");
  what.mutable_filter()->set_content("*needle");
  const auto found = p.ask_amid_writes(what);
  CHECK(found == p.needles());
}

TEST_CASE("finder: a long history matches the tables") {
  partition p;
  for (std::uint64_t i = 0; i < many; ++i)
    p.publish(0);
  question what;
  what.set_kind(question::HISTORY);
  *what.mutable_key() = key_for(0);
  const auto found = p.ask_amid_writes(what);
  CHECK(found == p.history(0));
}

TEST_CASE("history: each config keeps its newest rows, across portions") {
  constexpr std::uint32_t kept = 2'200;
  partition p;
  for (std::uint64_t i = 0; i < many; ++i)
    p.publish(i % 2);
  p.publish(2);
  auto newest = p.history(1);
  newest.resize(kept);
  question what;
  what.set_kind(question::EXCESS);
  what.mutable_cursor()->set_kept(kept);
  do {
    const auto found = p.ask(what);
    pb::ConfigChange change;
    *change.mutable_excess() = found.excess();
    pb::Command command;
    model::pack(domain, change, command);
    p.apply(command);
    *what.mutable_cursor() = found.cursor();
  } while (!what.cursor().from().empty());
  CHECK(p.history(1) == newest);
  CHECK(p.state.count(table_id::history) == 2 * kept + 1);
  CHECK(p.state.count(table_id::history_by_time) == 2 * kept + 1);
}
