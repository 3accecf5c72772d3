// Tables that keep their own indexes, and what pages of them cost.
#include <doctest/doctest.h>

#include <initializer_list>

#include "tests/harness/support/map_state.hpp"
#include "tests/unit/actors/core/notes.hpp"

using namespace muster;
using namespace muster::test;

namespace {

struct notes_fixture {
  map_state state;

  static NoteRecord note(const std::string& author,
                         std::initializer_list<const char*> tags) {
    NoteRecord record;
    record.set_author(author);
    for (const auto* tag : tags)
      record.add_tags(tag);
    return record;
  }
  void put(const std::string& name, const NoteRecord& record) {
    note_table::put(state, key_codec::encode(name), record);
  }
  void erase(const std::string& name) {
    note_table::erase(state, key_codec::encode(name));
  }
  std::string tagged(const std::string& tag) const {
    std::string names;
    const auto found = note_table::read_by<notes_by_tag>(
        state, key_codec::encode(tag), {}, 100);
    for (const auto& [key, record] : found.rows) {
      std::string name;
      REQUIRE(key_codec::decode(key, name));
      names += name + " ";
    }
    return names;
  }
  std::uint64_t written_by(const std::string& author) const {
    const auto count =
        state.get(notes_per_author::id, key_codec::encode(author));
    return count ? parse_count(*count) : 0;
  }
};

} // namespace

TEST_CASE_FIXTURE(notes_fixture, "table: indexes follow the rows") {
  put("one", note("ann", {"red", "blue"}));
  put("two", note("ann", {"red"}));
  put("none", note("bob", {}));
  CHECK(tagged("red") == "one two ");
  CHECK(tagged("blue") == "one ");
  CHECK(tagged("re").empty());
  CHECK(written_by("ann") == 2);

  put("one", note("bob", {"green", "blue", "blue"}));
  CHECK(tagged("red") == "two ");
  CHECK(tagged("blue") == "one ");
  CHECK(tagged("green") == "one ");
  CHECK(written_by("ann") == 1);
  CHECK(written_by("bob") == 2);

  erase("two");
  erase("never there");
  CHECK(tagged("red").empty());
  CHECK(written_by("ann") == 0);
  put("only", note("ann", {"red"}));
  CHECK(note_table::erase_prefix(state, key_codec::encode("on").substr(0, 2))
        == 2);
  CHECK(note_table::erase_prefix(state, {}) == 1);
  CHECK(state.rows.empty());
}

TEST_CASE_FIXTURE(notes_fixture, "table: what did not change is not written") {
  put("one", note("ann", {"red", "blue"}));
  state.puts = 0;
  auto same = note("ann", {"blue", "red"});
  same.set_text("new");
  put("one", same);
  CHECK(state.puts == 1);
  state.gets = 0;
  note_table::put(state, key_codec::encode("one"), note("ann", {"red"}), same);
  CHECK(state.gets == 0);
  CHECK(tagged("blue").empty());
}

TEST_CASE_FIXTURE(notes_fixture, "table: a page costs what it shows") {
  for (int i = 1'000; i < 2'000; ++i)
    put(std::to_string(i), note("ann", {i % 2 == 0 ? "even" : "odd"}));
  std::string from;
  std::size_t pages = 0;
  std::size_t shown = 0;
  do {
    state.visited = state.gets = 0;
    const auto found = note_table::read_by<notes_by_tag>(
        state, key_codec::encode("even"), from, 50);
    CHECK(state.visited <= found.rows.size() + 1);
    CHECK(state.gets == found.rows.size());
    shown += found.rows.size();
    from = found.next;
    ++pages;
  } while (!from.empty());
  CHECK(shown == 500);
  CHECK(pages == 11); // the last one is empty

  state.visited = 0;
  const auto page = note_table::read(state, "10", {}, 7);
  CHECK(page.rows.size() == 7);
  CHECK(state.visited == 7);
  CHECK(note_table::read(state, "109", {}, 100).rows.size() == 10);
  CHECK(note_table::read(state, "109", {}, 100).next.empty());
  CHECK(note_table::read(state, {}, {}, 0).rows.empty());
}

TEST_CASE_FIXTURE(notes_fixture, "table: a dangling index entry is an error") {
  put("one", note("ann", {"red"}));
  state.erase(note_table::id, key_codec::encode("one"));
  CHECK_THROWS_AS(tagged("red"), state_error);
}
