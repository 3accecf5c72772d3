// The list-and-watch protocol, and the guard against lists that lack too much.
#include <doctest/doctest.h>

#include <random>

#include "protocols/apis/k8s/client/watch_state.hpp"
#include "protocols/apis/k8s/rules/ledger.hpp"

using namespace muster;
using namespace muster::k8s;

namespace {

std::optional<std::string> read_note(const json::value& from) {
  return std::string(text_at(from, {"note"}));
}

std::string event_line(std::string_view type, int name, int version) {
  return R"({"type":")" + std::string(type) + R"(","object":{"note":")"
         + std::to_string(version) + R"(","metadata":{"name":")"
         + std::to_string(name) + R"(","resourceVersion":")"
         + std::to_string(version) + "\"}}}\n";
}

struct watching {
  collection<std::string> notes{&read_note};
  watch_state state{{"/notes"}, notes, 1};

  watching() {
    REQUIRE(state.read_page(
        R"({"kind":"NoteList","metadata":{"resourceVersion":"0"}})"));
    REQUIRE(state.end_page());
  }
};

ledger ledger_of(std::initializer_list<std::size_t> weights) {
  ledger out;
  for (const auto weight : weights)
    out.put(std::to_string(out.entries().size()), {"", "", 0, weight});
  return out;
}

TEST_CASE("events have the same effect wherever the stream is cut") {
  for (unsigned seed = 0; seed < 50; ++seed) {
    std::minstd_rand random(seed + 1);
    watching w;
    collection<std::string>::object_map wanted;
    std::string received;
    for (int version = 1; version <= 30; ++version) {
      const auto name = static_cast<int>(random() % 5);
      const bool deletes = random() % 3 == 0;
      const auto line =
          event_line(deletes ? "DELETED" : "MODIFIED", name, version);
      if (random() % 4 == 0) {
        received += line.substr(0, random() % line.size());
        w.state.read_events(received);
        received.clear();
        REQUIRE(w.state.next_request().query.contains(
            "resourceVersion=" + std::to_string(version - 1) + '&'));
      }
      const auto cut = random() % line.size();
      for (const auto& part : {line.substr(0, cut), line.substr(cut)})
        REQUIRE(w.state.read_events(received += part).failure.empty());
      if (deletes)
        wanted.erase(std::to_string(name));
      else
        wanted[std::to_string(name)] = std::to_string(version);
      REQUIRE(w.notes.objects() == wanted);
    }
  }
}

TEST_CASE("failures back off to 30 seconds, or as the server asks") {
  watching w;
  for (const int most : {800, 1'600, 3'200, 6'400, 12'800, 25'600, 30'000}) {
    const auto delay = w.state.on_failure(503).count();
    CHECK(delay <= most);
    CHECK(delay > most * 3 / 4);
  }
  CHECK(w.state.on_failure(429, "45").count() == 45'000);
  CHECK(w.state.is_watching());
  CHECK(w.state.on_failure(410).count() == 0);
  CHECK_FALSE(w.state.is_watching());
  CHECK(w.state.on_failure(410).count() > 0);
  w.state.on_stable();
  CHECK(w.state.on_failure(503).count() <= 800);
}

TEST_CASE("a malformed event causes a list, which counts only if complete") {
  watching w;
  auto received = event_line("ADDED", 1, 1) + "<html>\n";
  CHECK_FALSE(w.state.read_events(received).failure.empty());
  CHECK(w.state.next_request().query == "limit=500");
  REQUIRE(w.state.read_page(R"({"kind":"NoteList","items":[],
      "metadata":{"resourceVersion":"5","continue":"a+b"}})"));
  CHECK_FALSE(w.state.end_page());
  CHECK(w.state.next_request().query == "limit=500&continue=a%2Bb");
  CHECK(w.notes.objects().size() == 1);
}

TEST_CASE("up to half of the instances are removed at once") {
  auto stored = ledger_of({5, 3, 2});
  stored.set_missing("0", true);
  CHECK(stored.removable({1, 1}).size() == 1);
  CHECK(stored.held_weight() == 0);
}

TEST_CASE("more than half need a further list of every collection") {
  auto stored = ledger_of({6, 3, 1});
  stored.set_missing("0", true);
  CHECK(stored.removable({1, 1}).empty());
  CHECK(stored.held_weight() == 6);
  CHECK(stored.removable({2, 1}).empty());
  SUBCASE("which confirms them") {
    CHECK(stored.removable({2, 2}).size() == 1);
  }
  SUBCASE("and one more if that lacks even more") {
    stored.set_missing("1", true);
    CHECK(stored.removable({2, 2}).empty());
    CHECK(stored.removable({3, 3}).size() == 2);
  }
  SUBCASE("which can bring them back") {
    stored.set_missing("0", false);
    CHECK(stored.removable({2, 2}).empty());
    CHECK(stored.held_weight() == 0);
  }
}

TEST_CASE("only an operator can confirm that all is gone") {
  auto stored = ledger_of({2});
  stored.release();
  stored.set_missing("0", true);
  for (std::uint64_t lists = 1; lists < 5; ++lists)
    CHECK(stored.removable({lists}).empty());
  stored.release();
  CHECK(stored.removable({4}).size() == 1);
  stored.erase("0");
  stored.put("0", {"", "", 0, 2});
  stored.set_missing("0", true);
  CHECK(stored.removable({5}).empty());
}

} // namespace
