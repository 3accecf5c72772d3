#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/rollout/observation.hpp"

/// What the leader knows about the readers of one rollout. Pure; one thread.
/// Ages and times of type `int` count samples.
namespace muster::rollout {

inline constexpr int never = -1'000'000;

/// Readers that are judged together: those of a service, or of a program.
struct cohort {
  wire::Roster::Cohort record; ///< what the next roster carries over
  bool has_listeners = false;
  bool has_confirmations = false; ///< its API shows what a reader has
  /// When a reader last came or left, as in a deployment.
  int stirred_at = never;
  int control_lost_at = never;
  std::vector<wire::Evidence::Point> history;
  std::uint32_t left = 0; ///< readers that have gone without a crash
  /// Its record when the rollout was resumed, until the next stage begins.
  std::optional<wire::Roster::Cohort> before_resume;

  // These are about the current stage.
  /// Readers that have been there since it began: unselected, and selected.
  std::array<std::uint32_t, 2> veterans = {};
  std::uint32_t selected_at_start = 0;
  std::optional<int> lost_after; ///< a selected reader has left at this age
  int lost_at = never;
  /// Losses of readers that got the change only after the loss before them.
  int successive_losses = 0;
  bool has_repeated_loss = false;

  bool is_service() const { return !record.service().empty(); }
};

/// The instances of one service at a reader's address.
struct membership {
  std::uint32_t cohort = 0;
  std::uint32_t expected = 0;
  std::uint32_t peak = 1; ///< of `expected`
  std::uint32_t listed = 0;
  std::uint32_t healthy = 0;
  /// Of one of them. `stream` is 0 unless a gRPC stream has registered it.
  std::uint64_t instance = 0;
  std::uint64_t connection = 0;
  std::uint64_t stream = 0;
  std::uint64_t earlier_connection = 0;
  /// Since when its youngest process has had the change.
  steady_time changed_time = {};
  int failing_for = 0;
  /// When another reader at its address last left this service.
  int neighbor_left_at = never;
  int departures = 0;  ///< of the reader, with the change
  bool is_own = false; ///< known not to be another program's
  bool has_deregistered = false;
  bool is_affected = false; ///< by the reader's current absence

  bool is_failing() const { return healthy < expected; }
};

/// What the members report about a reader, added up.
struct reader_counts {
  std::uint32_t listeners = 0;
  std::uint32_t breaks = 0;
  std::uint32_t reads = 0;
  std::uint32_t downloads = 0; ///< of the change
  std::uint32_t all_downloads = 0;
  std::uint32_t confirmations = 0;
  std::uint32_t answers = 0; ///< processes that have answered the roll call
  bool has_confirmed = false;
  bool is_reported = false;
};

/// A time in which a reader has fewer processes than expected.
struct absence {
  int since = 0;
  int age = 0;
  bool has_break = false;
  bool was_confirmed = false;
  bool was_calm = false;
};

/// A process has downloaded the config, and is not listening yet.
struct start {
  int since = 0;
  int attempts = 0;
  int breaks = 0;
};

enum class crash : std::uint8_t { none, likely, certain };

/// The processes of one program at one address.
struct reader {
  std::string key;
  std::string zone;
  std::uint32_t program = 0; ///< its cohort
  std::uint64_t agent = 0;   ///< the program as the members report it
  std::vector<membership> services;
  reader_counts now;
  reader_counts before;
  std::uint32_t expected = 0; ///< processes; 0 if it has not stayed, or left
  std::uint32_t peak = 1;     ///< of `expected`
  std::uint32_t confirmations_at_start = 0;
  /// When a process that has not been counted yet downloaded the config.
  int started_at = never;
  int surplus_for = 0;
  int downloading_for = 0;
  std::optional<absence> away;
  std::optional<start> starting;
  /// When its youngest process got the change.
  std::optional<int> changed_at;
  steady_time changed_time = {};
  int departures = 0; ///< with the change, and counted by its program
  int departures_without_change = 0;
  crash crashed = crash::none;
  bool is_selected = false;
  bool is_veteran = false;
  bool is_in_roster = false;
  /// The roster has it as a client that polls, and it has not listened since.
  bool is_polling = false;
  bool has_started_with_change = false;
  /// It fails without the change too, so it says nothing about that.
  bool is_excused = false;

  bool has_change() const { return changed_at.has_value(); }
  /// A deployment restarts each of its processes once.
  bool is_flapping() const {
    return std::cmp_greater(departures_without_change, peak);
  }
  bool is_present() const { return expected != 0 && !is_excused; }
};

struct fleet {
  std::unordered_map<std::uint64_t, reader> readers;
  std::vector<cohort> cohorts;
  /// The cohorts by their service, or by their program.
  std::map<std::pair<std::string, std::uint64_t>, std::uint32_t> cohort_indexes;
  int sample = 0;
  int stage_began_at = 0;
  /// Some reader has run with the change for this stage's whole bake time.
  bool has_proof = false;
  /// The keys of the latest readers that have left with the change, but do not
  /// count as crashed. The oldest is first.
  std::vector<std::string> departed;

  /// A client that only polls shows its health only through its instances.
  bool polls(const reader& client) const {
    return client.is_polling || !cohorts[client.program].has_listeners;
  }

  /// Without a name, a program is only an SDK, which many services can use.
  bool is_own_program(const reader& client) const {
    return client.services.empty()
           || !cohorts[client.program].record.app().empty();
  }

  /// Calls `use` with the index of each cohort that counts the reader.
  template <class Use>
  void for_cohorts(const reader& client, const Use& use) const {
    for (const auto& service : client.services)
      use(service.cohort);
    if (is_own_program(client))
      use(client.program);
  }
};

/// For messages. They have no names, because a change's author may not be
/// allowed to see the services.
std::string cohort_noun(const cohort& group);

/// Only approvers and administrators see the evidence's services.
wire::Evidence::Service& add_service(const cohort& group,
                                     wire::Evidence& evidence);

/// Starts a stage's counts, and adds what only the roster knows.
void begin_stage(const rollout_state& state, fleet& known);

/// Whoever resumes a rollout accepts its losses, so it begins with new counts.
/// That is no consent to giving the change to a service's last reader, so the
/// old counts are kept aside. A new leader takes them from the last roster.
fleet accept_losses(const wire::Roster& last_roster, const fleet& known);

/// Updates the readers and their instances, but draws no conclusion.
void take_sample(const rollout_state& state, const observation& seen,
                 fleet& known);

} // namespace muster::rollout
