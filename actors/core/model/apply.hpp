#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/trace_context.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/core/model/snapshot.hpp"
#include "actors/core/model/state_view.hpp"
#include "muster/command.pb.h"

/// The one way durable state changes: apply(Command, State) -> outcome +
/// events.
namespace muster::model {

/// What the proposer gets to know once its command is applied.
struct outcome {
  /// `ok`, or why nothing was changed (`aborted` = CAS lost, `already_exists`,
  /// `not_found`, `failed_precondition`, `resource_exhausted`).
  errc code = errc::ok;
  std::string message;
  /// Log index at which it was applied.
  log_index index;
  /// Id of the record made or changed, where there is one.
  std::uint64_t id = 0;
  /// Whether there was something before (publish: update; remove: existed;
  /// trim: rows were removed, so there may be more).
  bool existed = false;
  /// What else the command's domain has to say.
  std::string data = {};
  error_reason reason = {};

  /// The refusal as an error. Call it only if `code` is not `ok`.
  error to_error() const { return {code, message, reason}; }
};

/// A config, or one of its grays, changed.
struct config_changed {
  /// As of now; null if neither a formal nor a gray version is left.
  config_snapshot_ptr now;
  config_key key;
  /// Formal content, gray content, gray rule or existence changed: listeners
  /// wake. False for a change of description or type only.
  bool content_changed = false;
  /// Formal version came or went: fuzzy watchers are told.
  bool created = false;
  bool removed = false;
};

struct service_delta; // naming/delta.hpp

/// Definition, persistent instances or overrides of a service changed.
struct service_changed {
  service_key key;
  bool removed = false;
  /// All that changed. If it is null, the owner reads the whole service again.
  std::shared_ptr<const service_delta> delta = {};
};

/// A row came, changed or went: for those who keep such rows in memory.
/// Told of each table that a domain names (domain_list.hpp), and all that a new
/// kind of record needs. Configs and services, which are many and busy, have
/// their own.
struct row_changed {
  table_id table{};
  std::string key; ///< empty, without a record: nobody knows which rows
  bool removed = false;
  /// Set if a command of this node's log wrote it: what it holds now, unless it
  /// was removed.
  std::shared_ptr<const std::string> record = {};
  /// Other rows of the same command follow.
  bool has_more = false;

  bool operator==(const row_changed& other) const {
    return table == other.table && key == other.key && removed == other.removed;
  }
};

using any_change = std::variant<config_changed, service_changed, row_changed>;

/// What happened at one index of one partition, in apply order. The source of
/// every watch.
struct event {
  partition_id partition;
  log_index index;
  any_change what;
  /// Of the request that caused it; set by who calls `apply`.
  trace_context trace = {};
};

/// Result of one command.
struct applied {
  outcome result;
  std::vector<event> events;
};

/// Applies one command to one partition's tables.
///
/// A command with a `sequence` is applied once: repeated within the next
/// 131,072 log entries, it changes nothing, tells nothing and has the first
/// outcome. An absent config, gray, namespace, instance or override to remove
/// is `ok` with `existed` false. A formal version's end leaves the grays in
/// force.
///
/// If the outcome has the reason `newer_command_set`, nothing was written, and
/// the caller must not go on to the next entry (command_set.hpp).
///
/// Deterministic: equal tables, command, partition and index give equal tables,
/// outcome and events on every replica; no time, no randomness, no address and
/// no map order enters. A command that cannot be applied changes nothing and
/// says why in the outcome. Throws only `state_error` (from the port).
applied apply(const pb::Command& command, partition_id partition,
              log_index index, state_writer& state);

/// The config as readers see it, or null.
config_snapshot_ptr load_config(const state_reader& state,
                                const config_key& key);

/// Which partition holds the configs of a (namespace, group); 1…count. The hash
/// is FNV-1a 64 over "namespace\0group": part of the disk format, never change.
partition_id config_partition(std::string_view space, std::string_view group,
                              std::uint64_t count);

/// Ids given out by apply: unique over all partitions, rising within one.
/// index * 4096 + partition, so at most 4096 partitions.
std::uint64_t make_id(partition_id partition, log_index index);

} // namespace muster::model
