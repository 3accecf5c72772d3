// What musterctl makes of a node's answers about the members.
#include <doctest/doctest.h>

#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/cluster/member_text.hpp"

using namespace muster;
using namespace muster::ctl;

namespace {

const std::string healthy = R"({"groups":17,"groupsKnown":17,"members":[
  {"address":"10.0.0.1:8848","id":"5","wish":"active","state":"UP",
   "entered":true,"held":17,"votes":17,"leads":9,"drained":false},
  {"address":"10.0.0.2:8848","id":"6","wish":"draining","state":"ISOLATION",
   "entered":true,"held":17,"votes":0,"leads":0,"drained":true}]})";

const std::string cut_off = R"({"groups":17,"groupsKnown":0,"confirmed":false,
  "leaderless":[{"partition":0,"since":1000000},{"partition":1,"since":900000},
                {"partition":3}],
  "members":[{"address":"10.0.0.1:8848","wish":"active","state":"UP",
   "since":1,"entered":true,"held":17,"votes":0,"leads":0,"drained":false},
  {"address":"10.0.0.2:8848","wish":"leaving","state":"DOWN","since":1700000000000,
   "entered":false,"held":0,"votes":0,"leads":0,"drained":false}]})";

member_table read(const std::string& body) {
  auto table = parse_members(body);
  REQUIRE(table.has_value());
  return std::move(*table);
}

} // namespace

TEST_CASE("musterctl member list: columns are those scripts know") {
  const auto table = read(healthy);
  CHECK(
      table_text(table)
      == "address                         wish        state       held        "
         "votes       leads       drained     \n"
         "10.0.0.1:8848                   active      UP          17          "
         "17          9           false       \n"
         "10.0.0.2:8848                   draining    ISOLATION   17          "
         "0           0           true        \n");
  CHECK(trouble_text(table, "10.0.0.1:8848").empty());
  CHECK_FALSE(parse_members("{}").has_value());
  CHECK_FALSE(parse_members("<html>").has_value());
}

TEST_CASE("musterctl member list: long names stay aligned") {
  auto table = read(healthy);
  table.rows[0].address = "muster-0.muster.production.svc.cluster.local:8848";
  for (const auto& text : {table_text(table), titled_table_text(table)}) {
    const auto column_of = [&text](const char* word) {
      return text.find(word) - text.rfind('\n', text.find(word));
    };
    CHECK(column_of("active") == column_of("draining"));
  }
}

TEST_CASE("musterctl member list: missing members, and since when") {
  const auto table = read(cut_off);
  CHECK_FALSE(table.confirmed);
  CHECK(trouble_text(table, "10.0.0.1:8848")
        == "partition 0 has no leader: this is the last member list that "
           "10.0.0.1:8848 knows\n"
           "10.0.0.2:8848 is DOWN since 2023-11-14T22:13:20Z\n"
           "without a leader since 1970-01-01T00:15:00Z: partitions 0-1, 3\n");
}

TEST_CASE("musterctl member: listed addresses convert to request addresses") {
  CHECK(connectable_address("10.0.0.1:8848") == "10.0.0.1:8848");
  CHECK(connectable_address("n1.example:8848") == "n1.example:8848");
  CHECK(connectable_address("fd00::1:8848") == "[fd00::1]:8848");
  CHECK(connectable_address("[fd00::1]:8848") == "[fd00::1]:8848");
}

TEST_CASE("musterctl member --wait: detects that the desired state is "
          "reached") {
  const auto table = read(healthy);
  const auto is = [&](desired_member_state what, const char* address) {
    return state_of(what, address, table).done;
  };
  CHECK(is(desired_member_state::added, "10.0.0.1:8848"));
  CHECK_FALSE(is(desired_member_state::added, "10.0.0.2:8848"));
  CHECK_FALSE(is(desired_member_state::added, "10.0.0.3:8848"));
  CHECK(is(desired_member_state::drained, "10.0.0.2:8848"));
  CHECK_FALSE(is(desired_member_state::drained, "10.0.0.1:8848"));
  CHECK(is(desired_member_state::removed, "10.0.0.3:8848"));
  CHECK_FALSE(is(desired_member_state::removed, "10.0.0.1:8848"));
  const auto expected =
      state_of(desired_member_state::added, "10.0.0.2:8848", read(cut_off));
  CHECK(expected.text.find("--members") != std::string::npos);
}

TEST_CASE("musterctl member --wait: a silent member may still be needed") {
  const auto table = read(R"({"leaderless":[{"partition":3},{"partition":5}],
    "members":[
    {"address":"a:1","state":"DOWN","held":0,"votes":0,"neededBy":[5]},
    {"address":"b:1","state":"DOWN","held":0,"votes":0,"neededBy":[]},
    {"address":"c:1","state":"DOWN","held":0,"votes":0},
    {"address":"d:1","state":"UP","held":2,"entered":true,"awaitedIn":[1,2]}]})");
  const auto text = [&](const char* address) {
    return state_of(desired_member_state::removed, address, table).text;
  };
  CHECK(text("a:1").contains("without a leader (5); keep its data"));
  CHECK(text("b:1").ends_with("until these partitions have a leader: 3, 5"));
  CHECK(text("c:1").contains("without a leader (3, 5); keep its data"));
  const auto added = state_of(desired_member_state::added, "d:1", table);
  CHECK_FALSE(added.done);
  CHECK(added.text.ends_with("in partitions 1-2"));
}

TEST_CASE("musterctl member list: sorted, with typed fields") {
  const auto table = read(R"({"members":[
    {"address":"10.0.0.10:8848","held":17,"drained":false},
    {"address":"10.0.0.9:8848"}]})");
  CHECK(table.rows.front().address == "10.0.0.9:8848");
  const auto json = as_json(typed_table(table));
  for (const char* field :
       {R"("held":"17")", R"("drained":"false")", R"("replicaCount":17)",
        R"("isDrained":false)", R"("replicaCount":null)"})
    CHECK_MESSAGE(json.contains(field), field);
}

TEST_CASE("musterctl member drain: a warning below three voters") {
  auto table = read(healthy);
  for (const char* address : {"c:1", "d:1"}) {
    table.rows.push_back(table.rows.front());
    table.rows.back().address = address;
  }
  CHECK(quorum_warning(table, "c:1").starts_with("only 2 voting members"));
  CHECK(quorum_warning(table, "10.0.0.2:8848").empty());
}

TEST_CASE("musterctl login: which members may receive the token") {
  const auto table = read(R"({"members":[
    {"address":"10.0.0.1:8848","wish":"active","entered":true},
    {"address":"10.0.0.2:8848","wish":"active","entered":false},
    {"address":"10.0.0.3:8848","wish":"leaving","entered":true},
    {"address":"127.0.0.1:8848","wish":"active","entered":true},
    {"address":"127.0.0.1:8858","wish":"active","entered":true}]})");
  using addresses = std::vector<std::string>;
  CHECK(trusted_members(table, "127.0.0.1:8858")
        == addresses{"10.0.0.1:8848", "127.0.0.1:8848"});
  // Through a tunnel, 127.0.0.1:8848 is some other server.
  CHECK(trusted_members(table, "127.0.0.1:18848")
        == addresses{"10.0.0.1:8848"});
  CHECK(trusted_members(table, "10.0.0.1:8848").empty());
}
