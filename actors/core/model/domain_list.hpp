#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/core/model/packed.hpp"
#include "actors/core/model/row_differences.hpp"
#include "actors/core/model/row_recorder.hpp"

/// Defines a domain, which is one feature's part of the replicated state
/// machine, and dispatches commands and queries to their domains.
///
/// A domain is a stateless struct. It lists its kinds of commands and queries,
/// and has static functions for each of them:
///
///     struct note_domain {
///       static constexpr std::array watched_tables{table_id::note};
///       using commands = kinds<
///           command_kind<pb::Command::kNotePut, &pb::Command::note_put>>;
///       using queries = kinds<query_kind<pb::Query::kNotes, &pb::Query::notes,
///                                        &pb::Answer::mutable_notes>>;
///       static result<void> check(const pb::NotePut& command);
///       static applied apply(const apply_step& step,
///                            const pb::NotePut& command);
///       static void query(const state_reader& state,
///                         const pb::NotesRead& request, pb::Notes& output);
///     };
///
/// Each row of `watched_tables` that a command writes or a snapshot changes is
/// reported as `row_changed`. A domain with other events reports them in its
/// `apply` and in a function `differences`.
///
/// A domain that older versions do not know declares the `command_set` that
/// introduced its commands. If some of them are newer than that, it also has a
/// function `command_set_of` that takes the body and returns the set.
///
/// All functions are pure. `check` can also take the whole command. A kind that
/// lacks one of its functions does not compile.
namespace muster::model {

template <class... Kind>
struct kinds {};

/// `Body` is the getter of the command field that `Case` selects.
template <auto Case, auto Body>
struct command_kind {};

/// The same for a query. `Into` creates the field for its result.
template <auto Case, auto Body, auto Into>
struct query_kind {};

/// The only command or query kind of a domain that has its own proto file and
/// is sent in a `Packed` (packed.hpp). Such a domain does not change any header
/// that all others depend on.
template <std::uint32_t Number, class Body>
struct packed_command {};
template <std::uint32_t Number, class Body, class Into>
struct packed_query {};

/// Receives change events.
using change_sink = std::function<void(any_change)>;

template <class... Domain>
class domain_list {
public:
  /// Returns nullopt if no domain handles the command.
  template <class Command>
  static std::optional<applied> apply(const apply_step& step,
                                      const Command& command) {
    std::optional<applied> out;
    (on_command(typename Domain::commands{}, command,
                [&](const auto& body) { out = apply_body<Domain>(step, body); })
     || ...);
    return out;
  }

  /// Validates the command. Returns nullopt if no domain handles it.
  template <class Command>
  static std::optional<result<void>> check(const Command& command) {
    std::optional<result<void>> out;
    (on_command(
         typename Domain::commands{}, command,
         [&](const auto& body) { out = check_body<Domain>(body, command); })
     || ...);
    return out;
  }

  /// Returns the command set of the command, or 0 if no domain handles it.
  template <class Command>
  static std::uint32_t command_set(const Command& command) {
    std::uint32_t out = 0;
    (on_command(typename Domain::commands{}, command,
                [&](const auto& body) { out = command_set_of<Domain>(body); })
     || ...);
    return out;
  }

  /// Returns false if no domain handles the query.
  template <class Query, class Answer>
  static bool query(const state_reader& state, const Query& query,
                    Answer& output) {
    return (on_query<Domain>(typename Domain::queries{}, state, query, output)
            || ...);
  }

  /// Reports how `after` differs from `before`.
  static void differences(const state_reader& before, const state_reader& after,
                          const change_sink& notify) {
    (report_domain_differences<Domain>(before, after, notify), ...);
  }

private:
  template <class One, class Body>
  static std::uint32_t command_set_of(const Body& body) {
    if constexpr (requires { One::command_set_of(body); })
      return One::command_set_of(body);
    else if constexpr (requires { One::command_set; })
      return One::command_set;
    else
      return 1;
  }

  template <class One, class Body>
  static applied apply_body(const apply_step& step, const Body& body) {
    if constexpr (One::watched_tables.empty()) {
      return One::apply(step, body);
    } else {
      row_recorder rows{step.state, One::watched_tables};
      auto out =
          One::apply({step.time_ms, step.partition, step.index, rows}, body);
      rows.emit_events(step, out);
      return out;
    }
  }

  template <class One>
  static void report_domain_differences(const state_reader& before,
                                        const state_reader& after,
                                        const change_sink& notify) {
    for (const auto table : One::watched_tables)
      visit_row_differences(
          before, after, table,
          [&](const std::string& key, const auto*, const auto* is) {
            notify(row_changed{table, key, !is});
          });
    if constexpr (requires { One::differences(before, after, notify); })
      One::differences(before, after, notify);
  }

  template <class One, class Body, class Command>
  static result<void> check_body(const Body& body, const Command& command) {
    if constexpr (requires { One::check(body, command); })
      return One::check(body, command);
    else
      return One::check(body);
  }

  template <auto... Case, auto... Body, class Command, class F>
  static bool on_command(kinds<command_kind<Case, Body>...>,
                         const Command& command, F&& f) {
    return ((command.body_case() == Case && (f((command.*Body)()), true))
            || ...);
  }

  template <class One, auto... Case, auto... Body, auto... Into, class Query,
            class Answer>
  static bool on_query(kinds<query_kind<Case, Body, Into>...>,
                       const state_reader& state, const Query& query,
                       Answer& output) {
    return ((query.what_case() == Case
             && (One::query(state, (query.*Body)(), *(output.*Into)()), true))
            || ...);
  }

  template <std::uint32_t Number, class Body, class Command, class F>
  static bool on_command(packed_command<Number, Body> /*kind*/,
                         const Command& command, const F& f) {
    const auto body = unpack<Body>(Number, command);
    if (!body || has_unknown_variant(*body))
      return false;
    f(*body);
    return true;
  }

  template <class One, std::uint32_t Number, class Body, class Into,
            class Query, class Answer>
  static bool on_query(packed_query<Number, Body, Into> /*kind*/,
                       const state_reader& state, const Query& query,
                       Answer& output) {
    const auto body = unpack<Body>(Number, query);
    if (!body)
      return false;
    Into found;
    One::query(state, *body, found);
    pack(Number, found, output);
    return true;
  }
};

} // namespace muster::model
