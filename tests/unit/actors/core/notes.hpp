#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/check.hpp"
#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/table.hpp"
#include "notes.pb.h"

/// The small kind of record of actors/core/model/README.md, which
/// only tests know. Key of a note: its name.
namespace muster::test {

/// Each tag leads to its notes, in the order of their names.
inline std::vector<std::string> note_tags(std::string_view key,
                                          const NoteRecord& note) {
  std::vector<std::string> keys;
  for (const auto& tag : note.tags())
    keys.push_back(key_codec::encode(tag) + std::string(key));
  return keys;
}

inline std::string note_author(std::string_view, const NoteRecord& note) {
  return key_codec::encode(note.author());
}

using notes_by_tag = lookup_index<table_id{201}, note_tags>;
using notes_per_author = counting_index<table_id{202}, note_author>;
using note_table =
    table<table_id{200}, NoteRecord, notes_by_tag, notes_per_author>;

struct note_domain {
  static constexpr std::array watched_tables{note_table::id};
  using commands = model::kinds<
      model::command_kind<Command::kNotePut, &Command::note_put>,
      model::command_kind<Command::kNoteRemove, &Command::note_remove>>;
  using queries = model::kinds<model::query_kind<Query::kTagged, &Query::tagged,
                                                 &Answer::mutable_notes>>;

  static result<void> check(const NotePut& command) {
    return command.name().empty() ? model::missing("name") : result<void>{};
  }
  static result<void> check(const NoteRemove&) { return {}; }

  static model::applied apply(const model::apply_step& step,
                              const NotePut& command) {
    const auto key = key_codec::encode(command.name());
    const auto known = note_table::get(step.state, key);
    note_table::put(step.state, key, command.record(), known);
    return step.done(0, known.has_value());
  }
  static model::applied apply(const model::apply_step& step,
                              const NoteRemove& command) {
    for (const auto& name : command.name())
      note_table::erase(step.state, key_codec::encode(name));
    return step.done(0, true);
  }

  static void query(const state_reader& state, const NotesTagged& what,
                    Notes& answer) {
    auto found = note_table::read_by<notes_by_tag>(
        state, key_codec::encode(what.tag()), what.from(), what.limit());
    for (const auto& [key, _] : found.rows)
      if (!key_codec::decode(key, *answer.add_names()))
        corrupt("a note's key does not parse");
    answer.set_next(std::move(found.next));
  }
};

} // namespace muster::test
