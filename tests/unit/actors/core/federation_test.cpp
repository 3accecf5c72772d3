// What datacenters export, and what clients get of it.
#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "actors/core/federation/catalog_copy.hpp"
#include "actors/core/federation/homes.hpp"
#include "actors/core/federation/peers.hpp"
#include "actors/core/federation/removal_guard.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/packed.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {
namespace federation_cases {

namespace wire = federation::wire;

naming::hosted_ptr host_at(const std::string& ip, bool is_healthy,
                           const std::string& datacenter = {}) {
  auto one = std::make_shared<naming::instance>();
  one->ip = ip;
  one->port = 80;
  one->healthy = is_healthy;
  if (!datacenter.empty())
    one->metadata.set(naming::datacenter_key, datacenter);
  return std::make_shared<const naming::hosted_instance>(
      naming::hosted_instance{one, one, ip, nullptr});
}

std::string listed(const naming::service_view& view) {
  std::string out;
  for (const auto& host : naming::select_with_remote(view, {}).hosts)
    out += host->shown->ip;
  return out;
}

wire::CatalogCopy copy_of(const std::string& name, const std::string& host,
                          std::uint64_t index) {
  wire::CatalogService body;
  auto& one = *body.add_instances();
  one.mutable_host()->set_name(host);
  one.mutable_service()->set_id(name);
  one.mutable_service()->set_name(name);
  wire::CatalogCopy out;
  out.set_name(name);
  out.set_body(body.SerializeAsString());
  out.set_digest(federation::digest_of(out.body()));
  out.set_index(index);
  return out;
}

pb::Command command_of(const wire::Change& change) {
  pb::Command out;
  model::pack(model::federation_domain::number, change, out);
  return out;
}

/// A config partition of a datacenter that follows dc2.
struct follower_fixture : test::model_fixture {
  follower_fixture() { set_home("dc2"); }

  void set_home(const std::string& datacenter) {
    wire::Change change;
    auto& home = *change.mutable_mark()->add_homes();
    home.set_space("public");
    home.set_datacenter(datacenter);
    home.set_epoch(epoch);
    apply(command_of(change));
  }

  /// An empty content is a removal. The revision is also the time of the write.
  wire::Change copy(const std::string& content, std::uint64_t identity,
                    std::uint64_t revision) const {
    wire::Change change;
    auto& made = *change.mutable_config();
    *made.mutable_key() = config();
    made.set_home("dc2");
    made.set_epoch(epoch);
    made.mutable_source()->set_identity(identity);
    made.mutable_source()->set_revision(identity != 0 ? revision : 0);
    if (!content.empty()) {
      auto& formal = *made.mutable_config()->mutable_formal();
      formal.set_content(content);
      formal.set_md5("md5 of " + content);
      formal.set_modify_time_ms(revision);
    }
    return change;
  }

  /// Returns whether the replaced version was kept.
  bool keeps(const wire::Change& change) {
    const auto before = state.count(model::federated::conflict_table_id);
    REQUIRE(apply(command_of(change)).result.code == errc::ok);
    return state.count(model::federated::conflict_table_id) > before;
  }

  std::uint64_t epoch = 2;
};

wire::Peer peer_at(std::uint64_t identity, const std::string& address) {
  wire::Peer out;
  out.set_identity(identity);
  out.add_addresses(address);
  return out;
}

/// Returns how many removals are held if the home lacks `absent` configs.
std::size_t held_of(std::size_t configs, std::size_t absent,
                    std::uint64_t identity, wire::Progress& progress,
                    bool accepts_removals = false) {
  wire::Home home;
  home.set_space("shop");
  home.set_accepts_removals(accepts_removals);
  federation::config_source source(std::in_place);
  source->set_identity(identity);
  federation::removal_guard guard;
  federation::receiver::work work;
  for (std::size_t i = 0; i < configs; ++i) {
    wire::Found::ConfigRow row;
    row.set_key(key_codec::encode("shop", "g", std::to_string(i)));
    row.set_digest(5);
    row.mutable_received()->set_digest(5);
    row.mutable_received()->set_identity(1);
    guard.count(home, row, source);
    const auto key = entry_key(federation::entry_kind::config, row.key());
    if (i < absent)
      work.entries[*work.absent.insert(key).first].set_key(key);
  }
  guard.hold(work, progress);
  return absent - work.entries.size();
}

} // namespace federation_cases
} // namespace

TEST_CASE("federation: patterns select namespaces, groups and services") {
  const std::vector<std::string> patterns{"shop", "public/web-*", "dev/G@@*"};
  for (const key_view one : {key_view{"shop", "any", "x"},
                             {"public", default_group, "web-1"},
                             {"dev", "G", "x"}})
    CHECK(federation::is_exported(patterns, one));
  for (const key_view one : {key_view{"shop2", "any", "x"},
                             {"public", "other", "web-1"},
                             {"public", default_group, "db"},
                             {"dev", "H", "x"}})
    CHECK_FALSE(federation::is_exported(patterns, one));
}

TEST_CASE("federation: remote instances are a fallback, and are not exported") {
  using namespace federation_cases;
  naming::service_view view;
  view.key = {"public", "g", "web"};
  view.remote.push_back(host_at("r", true, "dc2"));
  CHECK(listed(view) == "r");
  view.hosts.push_back(host_at("a", true, "dc3"));
  CHECK(federation::service_entry(view.key, &view).digest() == 0);

  view.hosts = {};
  view.hosts.push_back(host_at("a", false));
  CHECK(listed(view) == "ar");
  view.uses_remote = naming::remote_use::off;
  CHECK(listed(view) == "a");
  view.hosts.push_back(host_at("b", true));
  view.uses_remote = naming::remote_use::failover;
  CHECK(listed(view) == "ab");
  view.uses_remote = naming::remote_use::merge;
  CHECK(listed(view) == "abr");
  const auto entry = federation::service_entry(view.key, &view);
  CHECK(federation::instances_in(entry, "dc1").value().instances_size() == 2);
}

TEST_CASE("federation: a full journal covers only the cursors that it can") {
  federation::journal changes(7, 2);
  const auto start = changes.head();
  for (int i = 0; i < 100; ++i)
    changes.note("a");
  auto after_a = changes.head();
  changes.note("b");
  CHECK(changes.covers(start));
  changes.note("c");
  CHECK_FALSE(changes.covers(start));
  REQUIRE(changes.covers(after_a));
  CHECK(changes.take(after_a, 10) == std::vector<std::string>{"b", "c"});
  CHECK_FALSE(federation::journal(8, 2).covers(start));
}

TEST_CASE("federation: a catalog's copy has a host while it has a service") {
  using namespace federation_cases;
  catalog::table_snapshot copy;
  std::vector changes{copy_of("web", "h1", 5), copy_of("db", "h1", 5)};
  federation::update_catalog(copy, changes, 5);
  changes = {copy_of("web", "h2", 6)};
  federation::update_catalog(copy, changes, 6);
  CHECK(copy.find_service("web")->instances.size() == 1);
  CHECK(copy.index_of_service("web") == 6);
  CHECK(copy.index_of_service("db") == 5);
  CHECK(copy.find_host("h1") != nullptr);
  changes.front().Clear();
  changes.front().set_name("db");
  federation::update_catalog(copy, changes, 7);
  CHECK(copy.find_host("h1") == nullptr);
  CHECK(copy.index_of_service("db") == 7);
}

TEST_CASE(
    "federation: a copy refuses local writes, and those of a former home") {
  using namespace federation_cases;
  test::model_fixture at;
  at.apply(test::model_fixture::publish("local"));
  at.apply(test::model_fixture::gray("beta", "gray"));
  wire::Change change;
  auto& home = *change.mutable_mark()->add_homes();
  home.set_space("public");
  home.set_datacenter("dc2");
  home.set_epoch(2);
  at.apply(command_of(change));
  for (const auto& write :
       {test::model_fixture::publish("x"), test::model_fixture::remove(),
        test::model_fixture::gray("beta", "x"),
        test::model_fixture::gray_remove("beta")})
    CHECK(at.apply(write).result.message.ends_with("dc2"));

  auto& copy = *change.mutable_config();
  *copy.mutable_key() = test::model_fixture::config();
  copy.set_home("dc2");
  copy.set_epoch(1);
  copy.mutable_config()->mutable_formal()->set_content("remote");
  copy.mutable_config()->mutable_formal()->set_md5("md5 of remote");
  CHECK(at.apply(command_of(change)).result.code == errc::aborted);
  copy.set_epoch(2);
  CHECK(at.apply(command_of(change)).result.code == errc::out_of_range);
  CHECK(at.load()->formal->content == "local");
  copy.set_removes_grays(true);
  CHECK(at.apply(command_of(change)).result.code == errc::ok);
  CHECK(at.load()->formal->content == "remote");
  CHECK(at.load()->grays.empty());
  CHECK(at.state.count(model::federated::conflict_table_id) == 1);
}

TEST_CASE("federation: a version that the sender has not seen is kept") {
  federation_cases::follower_fixture at;
  CHECK_FALSE(at.keeps(at.copy("a", 1, 10)));
  CHECK_FALSE(at.keeps(at.copy("b", 1, 20)));
  SUBCASE("the same cluster may remove it") {
    CHECK_FALSE(at.keeps(at.copy("", 1, 0)));
  }
  SUBCASE("reverted disks") {
    CHECK(at.keeps(at.copy("a", 1, 10)));
  }
  SUBCASE("a restored home, whose later writes are ordinary again") {
    CHECK(at.keeps(at.copy("c", 2, 30)));
    CHECK_FALSE(at.keeps(at.copy("d", 2, 40)));
  }
  SUBCASE("a rebuilt home") {
    CHECK(at.keeps(at.copy("", 2, 0)));
  }
  SUBCASE("a promoted copy that was behind, or ahead") {
    for (const std::uint64_t theirs : {10U, 25U}) {
      auto other = at;
      other.epoch = 3;
      other.set_home("dc2");
      auto change = other.copy("c", 2, 5);
      auto& base =
          *change.mutable_config()->mutable_source()->mutable_received();
      base.set_identity(1);
      base.set_epoch(2);
      base.set_revision(theirs);
      CHECK(other.keeps(change) == (theirs < 20));
    }
  }
  SUBCASE("a write or a removal before a promotion is taken back") {
    for (const auto& write : {at.publish("mine"), at.remove()}) {
      at.set_home("");
      REQUIRE(at.apply(write).result.code == errc::ok);
      at.set_home("dc2");
      CHECK(at.keeps(at.copy("b", 1, 20)));
    }
  }
}

TEST_CASE("federation: the time decides if an older version is the home") {
  federation_cases::follower_fixture at;
  CHECK_FALSE(at.keeps(at.copy("a", 0, 10)));
  CHECK_FALSE(at.keeps(at.copy("b", 0, 20)));
  CHECK(at.keeps(at.copy("a", 0, 10)));
  auto upgraded = at.copy("c", 1, 30);
  SUBCASE("its upgrade") {
    CHECK_FALSE(at.keeps(upgraded));
  }
  SUBCASE("its replacement") {
    upgraded.mutable_config()->mutable_source()->set_was_replaced(true);
    CHECK(at.keeps(upgraded));
  }
}

TEST_CASE(
    "federation: commands of older logs keep their effect and their set") {
  using namespace federation_cases;
  follower_fixture at;
  at.keeps(at.copy("b", 1, 20));
  auto change = at.copy("a", 2, 10);
  CHECK(model::command_set(command_of(change)) == 9);
  change.mutable_config()->clear_source();
  CHECK(model::command_set(command_of(change)) == 8);
  CHECK_FALSE(at.keeps(change));
}

TEST_CASE("federation: only the home applies a conflict, as a new write") {
  using namespace federation_cases;
  follower_fixture at;
  auto change = at.copy("kept", 1, 10);
  change.mutable_config()->set_applies_conflict(true);
  CHECK(at.apply(command_of(change)).result.code == errc::failed_precondition);
  at.set_home("");
  CHECK(at.apply(command_of(change)).result.code == errc::ok);
  CHECK(at.load()->formal->content == "kept");
  CHECK(at.load()->formal->modify_time_ms == at.now);
}

TEST_CASE("federation: a copy of a linked cluster does not take its link") {
  using namespace federation_cases;
  using enum federation::peer_match;
  wire::State own;
  own.set_identity(9);
  wire::Link link;
  link.set_identity(1);
  link.add_addresses("a:1");
  const auto match = [&](std::uint64_t identity, const std::string& address) {
    return federation::match_caller(own, link, peer_at(identity, address));
  };
  CHECK(match(1, "a:1") == known);
  CHECK(match(2, "a:1") == newcomer);
  CHECK(match(0, "a:1") == newcomer);
  CHECK(match(1, "b:1") == elsewhere);
  link.mutable_progress()->set_is_stale(true);
  CHECK(match(1, "b:1") == known);
  CHECK(match(2, "b:1") == newcomer);
  // The peer runs an older version, is upgraded, or is restored elsewhere.
  link.clear_identity();
  CHECK(match(0, "a:1") == known);
  CHECK(match(1, "a:1") == known);
  CHECK(match(1, "b:1") == newcomer);
}

TEST_CASE("federation: a mass removal is held until it is accepted") {
  using namespace federation_cases;
  wire::Progress progress;
  CHECK(held_of(3, 3, 1, progress) == 0);
  CHECK(held_of(40, 20, 2, progress) == 0);
  CHECK(held_of(3, 3, 2, progress) == 3);
  CHECK(held_of(3, 0, 2, progress) == 0);
  CHECK(progress.held().empty());
  CHECK(held_of(40, 21, 1, progress) == 21);
  CHECK(held_of(40, 2, 1, progress) == 2);
  CHECK(held_of(40, 40, 1, progress, true) == 0);
  CHECK(progress.held().empty());
}

TEST_CASE("federation: a second home is reported, but a planned move is not") {
  using namespace federation_cases;
  wire::State own;
  own.mutable_site()->set_name("west");
  own.add_homes()->set_space("shop");
  own.mutable_homes(0)->set_epoch(2);
  wire::Welcome east;
  east.add_claims()->set_space("shop");
  east.mutable_claims(0)->set_epoch(1);
  const auto problems = federation::home_problems(own, "east", east);
  REQUIRE(problems.size() == 1);
  CHECK(problems[0].contains("follow shop --home west` in east"));
  east.mutable_claims(0)->set_heir("west");
  CHECK(federation::home_problems(own, "east", east).empty());
}

TEST_CASE("federation: only an operator's command fails for a missing home") {
  using namespace federation_cases;
  using change = wire::HomeChange;
  test::model_fixture partition;
  const auto is_ignored = [&](change::Kind kind, std::uint64_t epoch) {
    wire::Change what;
    *what.mutable_home() = federation::home_change(kind, "shop", "dc2");
    what.mutable_home()->set_epoch(epoch);
    const auto code = partition.apply(command_of(what)).result.code;
    REQUIRE(code == errc::not_found);
    return federation::is_obsolete(what.home(), fail(code, "refused").error());
  };
  CHECK(is_ignored(change::MARKED, 0));
  CHECK(is_ignored(change::COMPARED, 2));
  CHECK(is_ignored(change::PROMOTE, 2));
  CHECK(is_ignored(change::RELEASE, 2));
  CHECK_FALSE(is_ignored(change::PROMOTE, 0));
  CHECK_FALSE(is_ignored(change::RELEASE, 0));
  CHECK_FALSE(is_ignored(change::UNEXPORT, 0));
  CHECK_FALSE(is_ignored(change::FOLLOW, 2));
  CHECK_FALSE(
      federation::is_obsolete(federation::home_change(change::MARKED, "shop"),
                              fail(errc::unavailable, "no leader").error()));
}
