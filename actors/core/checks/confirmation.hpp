#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/checks/disputes.hpp"

namespace muster::checks {

/// Identifies one probe of a check's owner. Never reused.
using probe_id = std::uint64_t;

/// What the owner's own probe found.
enum class observation : std::uint8_t {
  passed,
  unreachable,
  error_response,
  skipped, ///< says nothing about the target
};

/// What a witness reports. The numbers are sent to other members.
enum class opinion : std::uint8_t {
  /// It will never have a result: it is too old, has checks disabled, or is not
  /// allowed to probe the target.
  abstains = 0,
  /// It has no result now: it is overloaded, or lacks the check's definition.
  undecided = 1,
  fails = 2,
  passes = 3,
  /// The probe passed because nothing came back, as UDP probes do. A blind
  /// witness finds that too, so it does not outweigh a witness that `fails`.
  passes_silently = 4,
};

/// The check that a probe belongs to.
struct probed_check {
  check_key key;
  /// Differs between members whose replicas define different probes.
  std::string definition = {};
  std::string target = {}; ///< `host:port`, for operators
  /// The longest time that one probe can take.
  milliseconds duration_max{0};
  /// The stored status is the worst already, so a failure changes nothing.
  bool is_failing = false;
  /// A failure of this probe removes the service.
  bool precedes_removal = false;
};

/// Decides whether a failed health check probe counts, by asking other members,
/// the witnesses, to probe the same target. README.md has the rules. Pure.
/// Owned by the check runner, and not thread-safe.
class confirmation {
public:
  static constexpr std::size_t witnesses_max = 2;
  /// How much longer than its probe a witness may take.
  static constexpr milliseconds response_grace{1'000};
  /// A failing check is confirmed again with one of this many probes.
  static constexpr std::uint32_t reconfirm_every = 5;
  /// A failure counts without confirmation once both limits are reached.
  static constexpr milliseconds postponed_for_max{30'000};
  static constexpr std::uint32_t postponements_max = 3;
  /// Ownership lapses during an election, which must not end a dispute.
  static constexpr milliseconds forget_after{5'000};
  static constexpr std::size_t batch_max = 256;

  struct candidate {
    node_id id;
    bool is_up = true;
  };
  struct question {
    probe_id probe = 0;
    check_key key;
    std::string definition;
  };
  /// One message to a witness. Its probes have the same `duration_max`, so that
  /// none delays another beyond its deadline.
  struct batch {
    node_id witness;
    milliseconds duration_max{0};
    std::vector<question> questions;
  };
  enum class ruling : std::uint8_t {
    stands,    ///< the owner's result counts
    overruled, ///< the check passes, as `evidence` shows
    postponed, ///< the probe counts for nothing
  };
  struct decision {
    probe_id probe = 0;
    ruling result = ruling::stands;
    std::string evidence = {};
  };

  /// The other members that are not down.
  void set_candidates(std::vector<candidate> candidates) {
    candidates_ = std::move(candidates);
  }

  /// Call it when the owner's probe starts, and `finish` when it ends. After a
  /// failure, witnesses probe at the same time as the owner, so that a
  /// threshold of several failures is delayed only once.
  probe_id begin(probed_check check, steady_time now) {
    auto& probe = probes_[++last_id_];
    probe.check = std::move(check);
    const auto known = failures_.find(probe.check.key);
    if (known == failures_.end())
      return last_id_;
    auto& failure = known->second;
    if (failure.definition != probe.check.definition) {
      forget(probe.check.key);
    } else if (probe.check.is_failing && !probe.check.precedes_removal
               && failure.unasked_left > 0) {
      --failure.unasked_left;
      probe.needs_witnesses = false;
    } else {
      ask_witnesses(last_id_, probe, now);
    }
    return last_id_;
  }

  /// Each probe gets one decision, from this or one of the next two functions.
  std::optional<decision> finish(probe_id id, observation own,
                                 steady_time now) {
    auto& probe = probes_.at(id);
    probe.own = own;
    if (own == observation::passed)
      forget(probe.check.key);
    if (own == observation::passed || own == observation::skipped
        || !probe.needs_witnesses)
      return close(id, ruling::stands);
    if (!probe.deadline)
      ask_witnesses(id, probe, now);
    return decide(id, now);
  }

  /// `evidence` is passed on unread if this opinion overrules the owner.
  std::optional<decision> receive(probe_id id, node_id from, opinion given,
                                  std::string evidence, steady_time now) {
    const auto found = probes_.find(id);
    if (found == probes_.end())
      return std::nullopt;
    auto& probe = found->second;
    const auto asked = std::ranges::find(probe.witnesses, from, &witness::id);
    if (asked == probe.witnesses.end())
      return std::nullopt;
    asked->given = given;
    asked->evidence = std::move(evidence);
    if (given == opinion::abstains || given == opinion::undecided)
      ask_next(id, probe);
    return decide(id, now);
  }

  std::vector<decision> take_expired(steady_time now) {
    std::vector<decision> out;
    while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
      const auto id = deadlines_.begin()->second;
      deadlines_.erase(deadlines_.begin());
      if (auto decided = decide(id, now))
        out.push_back(std::move(*decided));
    }
    return out;
  }

  bool has_batches() const noexcept { return !unsent_.empty(); }
  std::vector<batch> take_batches() {
    std::vector<batch> out;
    for (const auto& [to, ids] : std::exchange(unsent_, {})) {
      std::size_t room = 0;
      for (const auto id : ids) {
        const auto found = probes_.find(id);
        if (found == probes_.end())
          continue;
        if (room == 0) {
          out.push_back({node_id{to.first}, to.second, {}});
          room = batch_max;
        }
        --room;
        const auto& check = found->second.check;
        out.back().questions.push_back({id, check.key, check.definition});
      }
    }
    return out;
  }

  /// The witnesses that last confirmed the check's current failure.
  std::vector<node_id> confirmed_by(const check_key& key) const {
    const auto known = failures_.find(key);
    return known == failures_.end() ? std::vector<node_id>{}
                                    : known->second.confirmed_by;
  }

  /// Forgets checks that this node no longer runs. Each call visits a limited
  /// number of the failing ones.
  void sweep(const std::function<bool(const check_key&)>& is_owned,
             steady_time now) {
    auto next = failures_.lower_bound(sweep_from_);
    for (std::size_t left = batch_max; left > 0 && next != failures_.end();
         --left) {
      auto& [key, failure] = *next++;
      if (is_owned(key))
        failure.unowned_since.reset();
      else if (!failure.unowned_since)
        failure.unowned_since = now;
      else if (now - *failure.unowned_since >= forget_after)
        forget(key);
    }
    sweep_from_ = next == failures_.end() ? check_key{} : next->first;
  }

  /// See `disputes::poll`.
  const std::optional<dispute_summary>& poll_disputes(steady_time now) {
    return disputes_.poll(now);
  }

private:
  struct witness {
    node_id id;
    std::optional<opinion> given = {};
    std::string evidence = {};
  };
  struct open_probe {
    probed_check check;
    bool needs_witnesses = true;
    std::optional<observation> own;
    std::optional<steady_time> deadline; ///< set when witnesses are asked
    std::vector<witness> witnesses;
    std::vector<candidate> unasked; ///< the best one is last
  };
  /// A check whose latest probe from this node failed.
  struct failing_check {
    std::string definition;
    std::uint32_t unasked_left = 0;
    std::vector<node_id> confirmed_by;
    std::uint32_t overruled_streak = 0;
    node_id reached_by;
    std::uint32_t postponements = 0;
    steady_time postponed_since{};
    std::optional<steady_time> unowned_since;
  };

  /// Rendezvous hashing spreads the checks over the witnesses.
  void ask_witnesses(probe_id id, open_probe& probe, steady_time now) {
    std::uint64_t hash = 0;
    for (const auto& part : probe.check.key)
      hash = stable_hash(part, hash);
    probe.unasked = candidates_;
    std::ranges::sort(probe.unasked, {}, [hash](const candidate& member) {
      return std::pair(member.is_up, mix(hash ^ mix(member.id.value)));
    });
    probe.deadline = now + probe.check.duration_max + response_grace;
    deadlines_.emplace(*probe.deadline, id);
    for (std::size_t count = 0; count < witnesses_max; ++count)
      ask_next(id, probe);
  }

  void ask_next(probe_id id, open_probe& probe) {
    if (probe.unasked.empty())
      return;
    const auto member = probe.unasked.back().id;
    probe.unasked.pop_back();
    probe.witnesses.push_back({member});
    unsent_[{member.value, probe.check.duration_max}].push_back(id);
  }

  std::optional<decision> decide(probe_id id, steady_time now) {
    const auto& probe = probes_.at(id);
    if (!probe.own)
      return std::nullopt;
    const auto first_that = [&probe](std::optional<opinion> given) {
      const auto found =
          std::ranges::find(probe.witnesses, given, &witness::given);
      return found == probe.witnesses.end() ? nullptr : &*found;
    };
    if (const auto* passing = first_that(opinion::passes))
      return overrule(id, *passing);
    if (first_that(std::nullopt) != nullptr && now < probe.deadline)
      return std::nullopt;
    if (const auto* passing = first_that(opinion::passes_silently);
        passing != nullptr && first_that(opinion::fails) == nullptr)
      return overrule(id, *passing);
    return uphold(id, now);
  }

  decision overrule(probe_id id, const witness& passing) {
    const auto& probe = probes_.at(id);
    auto& failure = failure_of(probe.check);
    // The named member stays the same, whichever witness is faster.
    const auto named =
        std::ranges::find(probe.witnesses, failure.reached_by, &witness::id);
    if (named == probe.witnesses.end()
        || named->given.value_or(*passing.given) != passing.given)
      failure.reached_by = passing.id;
    failure.unasked_left = failure.postponements = 0;
    failure.confirmed_by.clear();
    disputes_.put(probe.check.key, {probe.check.target, failure.reached_by,
                                    ++failure.overruled_streak,
                                    probe.own == observation::error_response});
    return close(id, ruling::overruled, passing.evidence);
  }

  /// No witness has seen the check pass.
  decision uphold(probe_id id, steady_time now) {
    const auto& probe = probes_.at(id);
    auto& failure = failure_of(probe.check);
    std::vector<node_id> confirmers;
    bool may_learn_more = false;
    for (const auto& asked : probe.witnesses)
      if (asked.given == opinion::fails)
        confirmers.push_back(asked.id);
      else if (asked.given ? asked.given == opinion::undecided
                           : is_up(asked.id))
        may_learn_more = true;
    // With the owner, these are a majority of up to five members.
    const auto enough = std::min(witnesses_max, (candidates_.size() + 1) / 2);
    if (confirmers.size() >= enough || !may_learn_more) {
      failure.postponements = 0;
    } else {
      if (failure.postponements++ == 0)
        failure.postponed_since = now;
      if (failure.postponements <= postponements_max
          || now - failure.postponed_since < postponed_for_max)
        return close(id, ruling::postponed);
    }
    failure.confirmed_by = std::move(confirmers);
    failure.unasked_left = reconfirm_every - 1;
    failure.overruled_streak = 0;
    disputes_.remove(probe.check.key);
    return close(id, ruling::stands);
  }

  decision close(probe_id id, ruling ruled, std::string evidence = {}) {
    if (const auto deadline = probes_.extract(id).mapped().deadline)
      deadlines_.erase({*deadline, id});
    return {id, ruled, std::move(evidence)};
  }

  failing_check& failure_of(const probed_check& check) {
    auto& failure = failures_[check.key];
    failure.definition = check.definition;
    return failure;
  }

  void forget(const check_key& key) {
    disputes_.remove(key);
    if (const auto known = failures_.find(key); known != failures_.end())
      failures_.erase(known);
  }

  bool is_up(node_id id) const {
    const auto found = std::ranges::find(candidates_, id, &candidate::id);
    return found != candidates_.end() && found->is_up;
  }

  std::vector<candidate> candidates_;
  probe_id last_id_ = 0;
  std::map<probe_id, open_probe> probes_;
  std::set<std::pair<steady_time, probe_id>> deadlines_;
  /// By witness and `duration_max`.
  std::map<std::pair<std::uint64_t, milliseconds>, std::vector<probe_id>>
      unsent_;
  std::map<check_key, failing_check> failures_;
  check_key sweep_from_;
  disputes disputes_;
};

} // namespace muster::checks
