#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/api/actor_handle.hpp"
#include "actors/api/members.hpp"
#include "actors/api/request_meta.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/naming/view.hpp"
#include "actors/support/trace/span.hpp"
#include "muster/query.pb.h"

namespace muster::watch {
class push_budget;
} // namespace muster::watch

/// Messages of the actor interfaces in actors.hpp. They stay inside the
/// process (bulk data by shared pointer); what crosses nodes has its own,
/// serialisable forms behind the gate.
namespace muster::api {

/// Answer of requests that have no data to give back.
struct done {};

// -- replica ----------------------------------------------------------------

/// -> model::outcome, sent after the command is durable on a majority, applied
/// here and visible to this node's readers. Errors: `unavailable` (nothing was
/// done), `resource_exhausted` (queue full, nothing was done), `unknown`.
struct propose {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};

/// -> log_index: a reader that has applied it sees every write acknowledged
/// before this was asked (ReadIndex, thesis 6.4). Waits for the local apply.
struct read_barrier {
  request_meta meta;
};

// -- state (reads of a partition's tables) ------------------------------------

/// -> config_loaded; also publishes it to the config_index.
struct load_config {
  request_meta meta;
  config_key key;
};
struct config_loaded {
  config_snapshot_ptr snapshot; ///< null = no such config
};

/// -> service_state: durable parts of one service (partition 0).
struct load_service {
  request_meta meta;
  service_key key;
};
struct service_state {
  log_index index; ///< applied index as of which this was read
  std::optional<pb::ServiceRecord> record;
  std::vector<pb::InstanceRecord> instances;
  struct overlaid {
    std::string ip;
    std::uint32_t port = 0;
    std::string cluster;
    pb::OverrideRecord values;
  };
  std::vector<overlaid> overrides;
  /// See `model::synced_instances`.
  std::vector<std::pair<std::string, pb::InstanceRecord>> synced;
};

/// -> answer: what a partition's tables say, here or at a node that has them,
/// by the rules of the domain that is asked (actors/core/model).
/// `unimplemented`: no domain knows such a query. To see all configs, ask every
/// config partition.
struct query {
  request_meta meta;
  partition_id partition;
  pb::Query what;
};
struct answer {
  std::shared_ptr<const pb::Answer> what; ///< never null
};

// -- members of the cluster ---------------------------------------------------

/// -> member_survey: the record of partition 0, and what the members that
/// answer say about the groups.
struct survey_members {
  request_meta meta;
};
struct member_survey {
  struct row {
    pb::MemberRecord record;
    member_state state = member_state::starting; ///< as this node sees it
    wall_time since{}; ///< when that began
    std::size_t held = 0; ///< groups with a replica there; 0: did not answer
    std::size_t votes = 0;
    std::size_t leads = 0;
    /// Groups that have too few voters until it votes in them.
    std::vector<partition_id> awaited_in{};
    /// Groups without a leader in which it votes, or may vote.
    std::vector<partition_id> needed_by{};
  };
  std::vector<row> rows;
  /// Groups of which a leader answered, and all there are.
  std::size_t groups_known = 0;
  std::size_t groups = 0;
  /// Of the others; and since when they have had no leader, where this node
  /// knows.
  struct leaderless_group {
    partition_id group;
    std::optional<wall_time> since;
  };
  std::vector<leaderless_group> leaderless;
  /// False: partition 0 does not answer, and the rows are what this node knew.
  bool confirmed = true;
};

/// -> model::outcome, once it is in partition 0's record; groups and leaders
/// follow. `failed_precondition` with the reason if the cluster would not get
/// on without the member. `lead`: once the leader of partition 0 was told to
/// hand over to it.
struct change_member {
  request_meta meta;
  enum class what : std::uint8_t { add, drain, remove, lead } kind = what::add;
  member who;
};

// -- watching -----------------------------------------------------------------

/// Who is told. `token` comes back with each notification, so that one actor
/// can hold many watches. The watched actor monitors `target`: a watch dies with
/// it. The target monitors the watched actor and watches anew if that dies.
struct watcher {
  any_actor target;
  std::uint64_t token = 0;
};

/// -> done, once registered: every change applied after that is told. Names
/// need not exist. A second watch with the same watcher and name replaces.
struct watch_configs {
  watcher who;
  std::vector<std::string> data_ids;
};
/// Forgets these names of this watcher; empty = all of them. -> done
struct unwatch_configs {
  watcher who;
  std::vector<std::string> data_ids;
};
/// To a target: a watched config changed (content, gray or existence).
struct config_fired {
  std::vector<std::uint64_t> tokens;
  model::config_changed change;
  trace::shared_span traced = {};
};

/// -> service_watched{current view}; later changes come as service_fired, after
/// the merge window (setting naming.push.pushTaskDelay).
struct watch_service {
  watcher who;
  /// As in `naming::selection`. It only decides who is notified first.
  std::string clusters = {};
};
struct unwatch_service {
  watcher who;
};
struct service_fired {
  std::vector<std::uint64_t> tokens;
  naming::service_view_ptr view;
  trace::shared_span traced = {};
  /// The service's budget (may be null), and what it reserved for this target.
  std::shared_ptr<watch::push_budget> budget = {};
  std::size_t reserved = 0;
};

/// Watches which names exist in a namespace (fuzzy watch). -> done
enum class name_kind : std::uint8_t { config, service };
struct watch_names {
  watcher who;
  name_kind kind = name_kind::config;
  std::string space;
};
struct unwatch_names {
  watcher who;
  name_kind kind = name_kind::config;
  std::string space;
};
/// A name came (first formal version, first publisher) or went.
struct name_fired {
  std::vector<std::uint64_t> tokens;
  name_kind kind = name_kind::config;
  std::string space;
  std::string group;
  std::string name;
  bool added = false;
};

} // namespace muster::api
