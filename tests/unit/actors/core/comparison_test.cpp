// Whose tables are right, when members compare them, and what they add up to.
#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/compare/comparison.hpp"
#include "actors/core/compare/schedule.hpp"
#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

using namespace muster;
using namespace muster::compare;
using namespace std::chrono_literals;
using raft::state_store;

namespace {

using ids = std::vector<node_id>;

ids nodes(std::initializer_list<std::uint64_t> all) {
  ids out;
  for (const auto each : all)
    out.emplace_back(each);
  return out;
}

/// "24": members 2 and 4.
ids digits(const std::string& text) {
  ids out;
  for (const char c : text)
    out.emplace_back(static_cast<std::uint64_t>(c - '0'));
  return out;
}

/// "a" is one state of the tables, "b" another one.
tables_checksum sum_of(char state, std::uint64_t index = 7) {
  return {.at = {term_id{1}, log_index{index}},
          .rows = 3,
          .bytes = 30,
          .checksum = static_cast<std::uint32_t>(state)};
}

/// "a-b": member 1 says a, member 2 nothing, member 3 b.
answers said(const std::string& by_member) {
  answers out;
  for (std::size_t i = 0; i < by_member.size(); ++i)
    if (by_member[i] != '-')
      out[node_id{i + 1}] = sum_of(by_member[i]);
  return out;
}

using rows = std::map<std::pair<table_id, std::string>, std::string>;

struct open_tables final : state_store::exporter {
  explicit open_tables(rows r) : all(std::move(r)) {}
  const raft::log_position& position() const override { return at; }
  result<void> read(const state_store::place& after,
                    const state_store::row_visitor& visit) override {
    for (auto i = all.upper_bound({after.table, after.key}); i != all.end();
         ++i)
      if (!visit(i->first.first, i->first.second, i->second))
        break;
    return {};
  }
  rows all;
  raft::log_position at{term_id{2}, log_index{9}};
};

tables_checksum add_up(rows r, std::size_t at_once = 1'000) {
  checksum_builder adder{std::make_shared<open_tables>(std::move(r))};
  for (;;) {
    const auto all = adder.go_on(at_once);
    REQUIRE(all);
    if (*all)
      return adder.sum();
  }
}

constexpr steady_time start{1'000'000'000ms};

} // namespace

TEST_CASE("comparison: a majority of all voters says whose tables are right") {
  struct row {
    const char* name;
    std::uint64_t voters, learners; ///< 1, 2, …; learners come last
    const char* answers;
    char agreed; ///< '-': nothing
    const char *differing, *silent;
    bool undecided;
  };
  for (const auto& r : std::vector<row>{
           {"all equal", 3, 0, "aaa", 'a', "", "", false},
           {"one differs", 3, 0, "aba", 'a', "2", "", false},
           {"the first one differs", 3, 0, "baa", 'a', "1", "", false},
           {"two of five differ", 5, 0, "abaca", 'a', "24", "", false},
           {"who is silent is not equal", 3, 0, "aa-", 'a', "", "3", false},
           {"one differs, one is silent", 3, 0, "ab-", '-', "", "3", true},
           {"one answer is no majority", 3, 0, "a--", '-', "", "23", false},
           {"nobody answered", 3, 0, "---", '-', "", "123", false},
           {"all differ", 3, 0, "abc", '-', "", "", true},
           {"two voters differ", 2, 0, "ab", '-', "", "", true},
           {"half is no majority", 4, 0, "aabb", '-', "", "", true},
           {"a learner differs", 3, 1, "aaab", 'a', "4", "", false},
           {"learners do not vote", 1, 2, "abb", 'a', "23", "", false},
           {"a learner against one voter", 3, 1, "a--b", '-', "", "23", true},
           {"others are not asked", 2, 0, "aab", 'a', "", "", false},
       }) {
    CAPTURE(r.name);
    members asked;
    for (std::uint64_t n = 1; n <= r.voters + r.learners; ++n)
      (n <= r.voters ? asked.voters : asked.learners).emplace_back(n);
    const auto v = judge(asked, said(r.answers));
    CHECK(v.agreed.has_value() == (r.agreed != '-'));
    CHECK(v.agreed.value_or(sum_of(r.agreed)) == sum_of(r.agreed));
    CHECK(v.differing == digits(r.differing));
    CHECK(v.silent == digits(r.silent));
    CHECK(v.undecided == r.undecided);
    const auto judged = r.voters + r.learners - v.silent.size();
    CHECK(v.equal.size() + v.differing.size() == (v.agreed ? judged : 0));
  }
}

TEST_CASE("comparison: another log at the same index is a difference") {
  auto other = sum_of('a');
  other.at.term = term_id{2};
  const auto v = judge({nodes({1, 2, 3}), {}}, {{node_id{1}, sum_of('a')},
                                                {node_id{2}, other},
                                                {node_id{3}, sum_of('a')}});
  CHECK(v.differing == nodes({2}));
}

TEST_CASE("comparison: nothing is judged before the own tables are known") {
  comparisons c;
  c.on_response(node_id{2}, sum_of('a'));
  c.on_response(node_id{3}, sum_of('a'));
  CHECK(c.take_findings(start).empty());
  c.on_checksum_computed(node_id{1}, sum_of('b'), {nodes({1, 2, 3}), {}},
                         start + 1s);
  const auto findings = c.take_findings(start);
  REQUIRE(findings.size() == 1);
  CHECK(findings[0].at == log_index{7});
  CHECK(findings[0].differing == nodes({1}));
  CHECK(findings[0].is_over);
  CHECK(c.take_findings(start + 2s).empty());
}

TEST_CASE("comparison: mismatches are reported at once, silent nodes last") {
  comparisons c;
  c.on_checksum_computed(node_id{1}, sum_of('a'), {nodes({1, 2, 3, 4}), {}},
                         start + 1s);
  c.on_response(node_id{2}, sum_of('a'));
  CHECK(c.take_findings(start).empty());
  c.on_response(node_id{3}, sum_of('a'));
  CHECK(c.take_findings(start).empty()); // member 4 has time
  const auto end = c.take_findings(start + 1s);
  REQUIRE(end.size() == 1);
  CHECK(end[0].is_over);
  CHECK(end[0].now.silent == nodes({4}));
  // Late, but wrong all the same.
  c.on_response(node_id{4}, sum_of('b'));
  const auto late = c.take_findings(start + 2s);
  REQUIRE(late.size() == 1);
  CHECK_FALSE(late[0].is_over);
  CHECK(late[0].differing == nodes({4}));
}

TEST_CASE("comparison: the oldest ends early if too many are open") {
  comparisons c;
  const members all{nodes({1, 2}), {}};
  for (std::uint64_t i = 1; i <= comparisons::open_max; ++i)
    c.on_checksum_computed(node_id{1}, sum_of('a', i), all, start + 1s);
  CHECK(c.take_findings(start).empty());
  c.on_checksum_computed(node_id{1}, sum_of('a', 9), all, start + 1s);
  const auto findings = c.take_findings(start);
  REQUIRE(findings.size() == 1);
  CHECK(findings[0].at == log_index{1});
  CHECK(findings[0].is_over);
  CHECK(findings[0].now.silent == nodes({2}));
  // Whatever others say, no more is kept.
  for (std::uint64_t i = 100; i < 200; ++i) {
    c.on_response(node_id{2}, sum_of('a', i));
    c.take_findings(start);
  }
  CHECK(c.take_findings(start + 2s).empty());
}

TEST_CASE("comparison: it is due after writes, and when a member started") {
  const schedule_rules rules{
      .every = 100, .at_latest = 1h, .again_after = 10min, .pause_factor = 50};
  const std::vector<running_member> all{{node_id{1}, 11}, {node_id{2}, 22}};
  schedule s;
  CHECK(s.is_due(rules, log_index{1}, all, start));
  CHECK_FALSE(s.is_due({.every = 0}, log_index{1'000}, all, start));

  s.begun(log_index{10}, start, all);
  s.on_checksum_computed(20ms);
  SUBCASE("an idle group is left alone") {
    for (const auto& m : all)
      s.found_equal(m);
    CHECK_FALSE(s.is_due(rules, log_index{10}, all, start + 24h));
    CHECK_FALSE(s.is_due(rules, log_index{11}, all, start + 59min));
    CHECK(s.is_due(rules, log_index{11}, all, start + 1h));
  }
  SUBCASE("after so many entries, but not all the time") {
    CHECK_FALSE(s.is_due(rules, log_index{109}, all, start + 1s));
    CHECK(s.is_due(rules, log_index{110}, all, start + 1s));
    CHECK_FALSE(s.is_due(rules, log_index{10'000}, all, start + 999ms));
  }
  SUBCASE("a silent member is retried after a delay") {
    s.found_equal(all[0]);
    CHECK_FALSE(s.is_due(rules, log_index{10}, all, start + 9min));
    CHECK(s.is_due(rules, log_index{10}, all, start + 10min));
  }
  SUBCASE("a member that differed is compared again") {
    for (const auto& m : all)
      s.found_equal(m);
    s.found_differing(node_id{2});
    CHECK(s.is_due(rules, log_index{10}, all, start + 10min));
  }
  SUBCASE("a process that started is compared") {
    for (const auto& m : all)
      s.found_equal(m);
    const std::vector<running_member> restarted{all[0], {node_id{2}, 23}};
    CHECK(s.is_due(rules, log_index{10}, restarted, start + 1s));
    // Also if the one before it had answered, and others still had to.
    s.found_equal(restarted[1]);
    CHECK(s.is_due(rules, log_index{10}, restarted, start + 1s));
  }
}

TEST_CASE("table checksum: independent of the batch size") {
  rows all;
  for (int i = 0; i < 100; ++i) {
    const auto text = std::to_string(i);
    all[{table_id::config, text}] =
        std::string(static_cast<std::size_t>(i), 'x');
    all[{table_id::dedupe, text}] = text;
  }
  all[{table_id::config, ""}] = "";
  const auto whole = add_up(all, 1'000'000);
  CHECK(whole.at == raft::log_position{term_id{2}, log_index{9}});
  CHECK(whole.rows == 201);
  for (const std::size_t at_once : {0U, 1U, 50U, 333U})
    CHECK(add_up(all, at_once) == whole);
}

TEST_CASE("table checksum: detects a changed row or a moved byte") {
  const rows was{{{table_id::config, "ab"}, "cd"},
                 {{table_id::config, "b"}, ""}};
  const auto sum = add_up(was);
  const std::vector<std::pair<const char*, rows>> others{
      {"a value",
       {{{table_id::config, "ab"}, "ce"}, {{table_id::config, "b"}, ""}}},
      {"a byte from value to key",
       {{{table_id::config, "abc"}, "d"}, {{table_id::config, "b"}, ""}}},
      {"a byte from one row to the next",
       {{{table_id::config, "ab"}, "c"}, {{table_id::config, "b"}, "d"}}},
      {"a table",
       {{{table_id::config, "ab"}, "cd"}, {{table_id::gray, "b"}, ""}}},
      {"a row less", {{{table_id::config, "ab"}, "cd"}}},
      {"a row more",
       {{{table_id::config, "ab"}, "cd"},
        {{table_id::config, "b"}, ""},
        {{table_id::config, "c"}, ""}}},
      {"nothing", {}},
  };
  for (const auto& [name, other] : others) {
    CAPTURE(name);
    CHECK(add_up(other).checksum != sum.checksum);
  }
}

TEST_CASE("table checksum: stored responses may differ only in wording") {
  const auto sum_with = [](const auto& change) {
    pb::DedupeRecord record;
    record.set_code(5);
    record.set_index(7);
    record.set_message("it is not there");
    change(record);
    const auto key = key_codec::encode(std::uint64_t{1}, std::uint64_t{2});
    return add_up({{{table_id::dedupe, key}, record.SerializeAsString()}});
  };
  const auto sum = sum_with([](auto&) {});
  CHECK(sum_with([](auto& r) { r.set_message("it does not exist"); }) == sum);
  CHECK(sum_with([](auto& r) { r.set_reason(1); }) == sum);
  CHECK(sum_with([](auto& r) { r.set_code(0); }) != sum);
  CHECK(sum_with([](auto& r) { r.set_index(8); }) != sum);
  CHECK(sum_with([](auto& r) { r.set_id(1); }) != sum);
  CHECK(sum_with([](auto& r) { r.set_existed(true); }) != sum);

  const auto slot = key_codec::encode(std::uint64_t{0}, std::uint64_t{7});
  CHECK(add_up({{{table_id::dedupe, slot}, "a"}})
        != add_up({{{table_id::dedupe, slot}, "b"}}));
}
