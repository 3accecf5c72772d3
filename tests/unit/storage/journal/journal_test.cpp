// What is written down of services, and what the next process makes of it.
#include <algorithm>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/distro/journal.hpp"
#include "actors/core/naming/service_core.hpp"
#include "tests/harness/support/memory_records.hpp"

using namespace muster;
using namespace muster::naming;
using namespace std::chrono_literals;

namespace {

constexpr steady_time start{1'000'000ms};
constexpr wall_time today{1'700'000'000'000ms};
const service_rules rules;
const service_key key{"public", "g", "s"};
using texts = std::vector<std::string>;

instance_ptr at(const std::string& ip, std::uint16_t port = 80,
                const std::string& note = {}) {
  instance i;
  i.ip = ip;
  i.port = port;
  if (!note.empty())
    i.metadata.set("note", note);
  return std::make_shared<const instance>(std::move(i));
}

std::string beating(const std::string& ip) {
  return ip + ":80#true";
}

texts shown(const service_view& view) {
  texts out;
  for (const auto& h : select(view, {}).hosts) {
    const std::string note(h->shown->metadata.get("note"));
    out.push_back(h->shown->ip + ":" + std::to_string(h->shown->port)
                  + (note.empty() ? "" : " " + note)
                  + (h->shown->healthy ? "" : " sick"));
  }
  return out;
}

/// A service, and the journal that follows it.
struct process {
  explicit process(test::memory_records& file, const service_key& name = key)
      : journal(file, {}), core(name, rules, start) {
    for (const auto& last :
         distro::views_of(distro::read_journal(file).publications)) {
      journal.found(last);
      if (last->key == name)
        core.take_over(*last, start);
    }
  }

  void put(const std::string& client, const std::vector<instance_ptr>& all,
           steady_time now = start) {
    const auto kind =
        lives_by_beats(client) ? client_kind::heart_beat : client_kind::stream;
    REQUIRE(core.publish(client, kind, all, now));
  }
  texts list() {
    view = core.publish_view(today);
    return shown(*view);
  }
  void write() {
    list();
    journal.update(core.key(), view);
    REQUIRE(journal.flush(today));
  }

  distro::journal journal;
  service_core core;
  service_view_ptr view;
};

} // namespace

TEST_CASE("restart: the next process shows what the last one showed") {
  test::memory_records file;
  process one(file);
  one.put(beating("1.1.1.1"), {at("1.1.1.1", 80, "beats")});
  one.put("conn-1", {at("1.1.1.2", 81, "x"), at("1.1.1.2", 82), at("1.1.1.9")});
  one.put(beating("1.1.1.3"), {at("1.1.1.3")}, start - 20s);
  one.core.expire(start);
  one.write();
  process two(file);
  CHECK(two.list() == one.list());
  CHECK(two.list()
        == texts{"1.1.1.1:80 beats", "1.1.1.2:81 x", "1.1.1.2:82",
                 "1.1.1.3:80 sick", "1.1.1.9:80"});
  CHECK(two.view->kind_fixed);
  CHECK(*two.view->hosts[0]->registered == *one.view->hosts[0]->registered);
}

TEST_CASE("restart: all instances of a silent client stay unhealthy") {
  test::memory_records file;
  process one(file);
  auto unhealthy = *at("1.1.1.4");
  unhealthy.healthy = false;
  one.put(beating("1.1.1.3"),
          {at("1.1.1.3"), std::make_shared<const instance>(unhealthy)},
          start - 20s);
  one.core.expire(start);
  one.write();
  CHECK(process(file).list() == texts{"1.1.1.3:80 sick", "1.1.1.4:80 sick"});
}

TEST_CASE("restart: what is shown again is not written again") {
  test::memory_records file;
  process one(file);
  one.put(beating("1.1.1.1"), {at("1.1.1.1")});
  one.put("conn-1", {at("1.1.1.2")});
  one.write();
  const auto written = file.whole.size();
  process two(file);
  two.write();
  // One more sign of life.
  CHECK(file.whole.size() == written + 1);
  REQUIRE(two.core.beat(beating("1.1.1.1"), nullptr, start + 5s));
  two.put(beating("1.1.1.1"), {at("1.1.1.1")}, start + 5s);
  two.write();
  CHECK(file.whole.size() == written + 2);
  two.put(beating("1.1.1.1"), {at("1.1.1.1", 80, "new")}, start + 5s);
  two.write();
  CHECK(file.whole.size() == written + 4);
}

TEST_CASE("restart: heartbeat clients get their full timeout from startup") {
  test::memory_records file;
  process one(file);
  one.put(beating("1.1.1.1"), {at("1.1.1.1")});
  one.put(beating("1.1.1.2"), {at("1.1.1.2")});
  one.write();
  process two(file);
  two.core.expire(start + 14s);
  CHECK(two.list() == texts{"1.1.1.1:80", "1.1.1.2:80"});
  const auto beat = two.core.beat(beating("1.1.1.2"), nullptr, start + 14s);
  REQUIRE(beat);
  CHECK(beat->known);
  two.core.expire(start + 15s);
  CHECK(two.list() == texts{"1.1.1.1:80 sick", "1.1.1.2:80"});
  two.core.expire(start + 28s);
  CHECK(two.list() == texts{"1.1.1.1:80 sick", "1.1.1.2:80"});
  REQUIRE(two.core.beat(beating("1.1.1.2"), nullptr, start + 28s));
  two.core.expire(start + 30s);
  CHECK(two.list() == texts{"1.1.1.2:80"});
}

TEST_CASE("restart: a connected client is back under another name") {
  test::memory_records file;
  process one(file);
  one.put("old-1", {at("1.1.1.1", 80, "a"), at("1.1.1.1", 81, "b")});
  one.put("old-2", {at("1.1.1.2")});
  one.put("old-3", {at("1.1.1.3")});
  one.write();
  process two(file);
  // Each publication is one view: nothing is missing or double in between.
  two.put("new-1", {at("1.1.1.1", 81, "other data"), at("1.1.1.1", 80, "a")},
          start + 2s);
  CHECK(two.list()
        == texts{"1.1.1.1:80 a", "1.1.1.1:81 other data", "1.1.1.2:80",
                 "1.1.1.3:80"});
  CHECK(two.view->hosts.size() == 4);
  two.put("new-2", {at("1.1.1.2")}, start + 3s);
  CHECK(two.view->hosts.size() == 4);
  two.core.expire(start + 39s);
  CHECK(two.list().size() == 4);
  two.core.expire(start + 40s);
  CHECK(two.list()
        == texts{"1.1.1.1:80 a", "1.1.1.1:81 other data", "1.1.1.2:80"});
  CHECK(two.core.retract("new-1", start + 41s));
  CHECK(two.list() == texts{"1.1.1.2:80"});
}

TEST_CASE("restart: a client that publishes a part again keeps the rest") {
  test::memory_records file;
  process one(file);
  one.put("old", {at("1.1.1.1"), at("1.1.1.1"), at("1.1.1.2")});
  one.write();
  process two(file);
  two.put("new", {at("1.1.1.1"), at("1.1.1.1")});
  CHECK(two.list() == texts{"1.1.1.1:80", "1.1.1.2:80"});
  CHECK(two.view->hosts.size() == 3);
  // Written, it is what the third process starts with.
  two.write();
  process three(file);
  CHECK(three.list() == two.list());
}

TEST_CASE("restart: an address has living clients beside the one that waits") {
  test::memory_records file;
  process one(file);
  one.put("old", {at("1.1.1.1", 80, "by connection")});
  one.put(beating("1.1.1.1"), {at("1.1.1.1", 80, "by beats")});
  one.write();
  process two(file);
  two.put("new-1", {at("1.1.1.1", 80, "by connection")});
  two.put("new-2", {at("1.1.1.1", 80, "twice")});
  auto now = two.list();
  std::ranges::sort(now);
  CHECK(now
        == texts{"1.1.1.1:80 by beats", "1.1.1.1:80 by connection",
                 "1.1.1.1:80 twice"});
}

TEST_CASE("restart: instances removed before shutdown do not return") {
  test::memory_records file;
  process one(file);
  one.put("a", {at("1.1.1.1"), at("1.1.1.2")});
  one.put("b", {at("1.1.1.3")});
  one.write();
  one.put("a", {at("1.1.1.2")});
  CHECK(one.core.retract("b", start));
  one.write();
  process two(file);
  CHECK(two.list() == texts{"1.1.1.2:80"});
  CHECK(two.core.retract("a", start));
  two.write();
  CHECK(distro::read_journal(file).publications.empty());
  two.journal.update(key, nullptr);
  CHECK(two.journal.instances() == 0);
}

TEST_CASE("journal: it records when the node was last running") {
  test::memory_records file;
  distro::journal journal(file, {});
  CHECK(distro::read_journal(file).until == 0);
  REQUIRE(journal.flush(today));
  REQUIRE(journal.flush(today + 10s));
  CHECK(distro::read_journal(file).until == to_unix_ms(today + 10s));
  file.whole.emplace_back("\xff not a record");
  CHECK(distro::read_journal(file).until == to_unix_ms(today + 10s));
}

TEST_CASE("journal: persistent instances are not recorded") {
  test::memory_records file;
  distro::journal journal(file, {});
  auto view = std::make_shared<service_view>();
  view->key = key;
  view->definition.ephemeral = false;
  auto host = std::make_shared<hosted_instance>();
  host->client_id = "1.1.1.1:80#false";
  host->registered = host->shown = at("1.1.1.1");
  view->hosts.push_back(host);
  journal.update(key, view);
  REQUIRE(journal.flush(today));
  CHECK(distro::read_journal(file).publications.empty());
  CHECK(journal.instances() == 0);
}

TEST_CASE("journal: after an error everything is rewritten") {
  test::memory_records file;
  process one(file);
  one.put("a", {at("1.1.1.1")});
  one.write();
  one.put("b", {at("1.1.1.2")});
  one.list();
  one.journal.update(key, one.view);
  file.fail_next = true;
  CHECK(!one.journal.flush(today));
  CHECK(file.whole.empty());
  CHECK(one.journal.flush(today));
  CHECK(process(file).list() == one.list());
}

// Clients come, change and go in several services; whatever is read at any
// moment is what readers saw, and the file stays small.
TEST_CASE("journal: always what readers saw, in bounded space") {
  for (std::uint32_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto below = [&](std::uint32_t n) { return random() % n; };
    test::memory_records file;
    distro::journal journal(file, {.written_per_instance = 3, .spare = 20});
    std::map<std::string, service_core> services;
    for (const std::string name : {"a", "b", "c"})
      services.try_emplace(name, service_key{"public", "g", name}, rules,
                           start);
    std::size_t most = 0;
    for (int step = 0; step < 600; ++step) {
      for (auto& [name, core] : services) {
        const auto client = "conn-" + std::to_string(below(6));
        std::vector<instance_ptr> all(below(4));
        for (auto& i : all)
          i = at("1.1.1." + std::to_string(below(9)), 80,
                 std::to_string(below(3)));
        REQUIRE(core.publish(client, client_kind::stream, all, start));
        journal.update(core.key(), core.publish_view(today));
      }
      REQUIRE(journal.flush(today));
      most = std::max(most, file.whole.size());
    }
    CHECK(most < 3 * 3 * 6 * 3 + 20 + 30);
    std::map<std::string, texts> read;
    for (const auto& last :
         distro::views_of(distro::read_journal(file).publications))
      read[last->key.service] = shown(*last);
    for (auto& [name, core] : services) {
      auto now = shown(*core.publish_view(today));
      // Doubles at one place have no order among themselves.
      std::ranges::sort(now);
      std::ranges::sort(read[name]);
      CHECK(read[name] == now);
    }
  }
}
