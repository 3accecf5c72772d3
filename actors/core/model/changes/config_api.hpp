#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/policy/rules.hpp"

/// All that policies, change requests and rollouts know about how an API stores
/// its configs. Each API implements it in its own folder, as `adapter.cpp`.
namespace muster::model::changes {

using pb::rollouts::Overlay;

/// Texts by the names of their parts. It is empty if clients get nothing.
using served_parts = std::map<std::string, std::string>;

/// Returns the scope's policy, or null. The result must outlive the command.
using policy_lookup =
    std::function<const pb::policies::Policy*(const pb::policies::Scope&)>;

/// Collects the versions of configs that must be validated.
struct inspection {
  const state_reader& before;
  const state_reader& after;
  policy_lookup find_policy;
  std::function<void(const pb::policies::Policy&, policies::served_config)>
      receive;
};

struct row_range {
  table_id table;
  std::string prefix;
};

/// Stateless and pure; any thread. A function that takes a row must ignore the
/// tables of other APIs.
class config_api {
public:
  constexpr config_api(wire::Target::Api in_targets,
                       pb::policies::Scope::Api in_scopes)
      : target_api(in_targets), scope_api(in_scopes) {}
  virtual ~config_api() = default;

  const wire::Target::Api target_api;
  const pb::policies::Scope::Api scope_api;

  // -- Which config a row belongs to ------------------------------------------

  /// Returns nullopt unless the changed row can affect what clients get.
  virtual std::optional<wire::Target> target_of(const state_reader& before,
                                                const state_reader& after,
                                                table_id table,
                                                std::string_view key) const = 0;
  /// All the rows that serve the configs of a scope.
  virtual std::vector<row_range>
  ranges_of(const pb::policies::Scope& scope) const = 0;

  // -- What its clients get ---------------------------------------------------

  /// Reviewers see these texts, and a write needs approval exactly if it
  /// changes them.
  virtual served_parts served_by(const state_reader& state,
                                 const wire::Target& target) const = 0;
  /// Reports the versions that the row serves now, and did not serve before.
  virtual void inspect(const inspection& rows, table_id table,
                       std::string_view key) const = 0;
  /// Explains why the scope's policy does not cover everything that clients get
  /// through this row. Empty if it does.
  virtual std::string gap_in(const inspection& rows, table_id table,
                             std::string_view key) const;
  /// What the policy would require of a content that is not stored.
  virtual std::vector<pb::policies::Document>
  preview(const state_reader& state,
          const pb::policies::Read::Preview& query) const;
  /// Whether clients get the config as pairs of keys and values.
  virtual bool has_key_values(const wire::Target& target) const;

  /// Returns the main version of `after` as an overlay without a selection.
  virtual std::optional<Overlay>
  candidate_in(const state_reader& after, const wire::Target& target) const = 0;
  /// An overlay applies only to the main version on which it began, so a write
  /// that a policy does not stop, such as an import, reaches all clients.
  virtual std::optional<Overlay>
  overlay_of(const state_reader& state, const wire::Target& target) const = 0;
  /// Replaces or removes the overlay, and notifies all clients through `out`.
  virtual void serve_overlay(const apply_step& step, const wire::Target& target,
                             std::optional<Overlay> overlay,
                             applied& out) const = 0;

  // -- Who wrote it -----------------------------------------------------------

  /// Returns who has written the config last, if that is stored.
  virtual std::string last_author(const state_reader& state,
                                  const wire::Target& target) const = 0;
  /// Returns the API that the config is copied from, as a policy names it for
  /// its trust, or an empty text.
  virtual std::string source_of(const state_reader& state,
                                const wire::Target& target) const;
  /// Whether another datacenter or a bridge writes the config.
  virtual bool is_written_elsewhere(const state_reader& state,
                                    const wire::Target& target) const;
  /// Whether the only difference is one that an earlier release has scheduled.
  virtual bool is_scheduled(const state_reader& before,
                            const state_reader& after,
                            const wire::Target& target) const;

  /// Has the API's jobs repeat the copies and scheduled releases that the
  /// previous policy of the scope, which can be another API's, has refused.
  virtual void retry_refused(const apply_step& step,
                             const pb::policies::Scope& scope) const;
  /// The tables whose changes wake those jobs.
  virtual std::span<const table_id> job_tables() const;

  // -- Actions: its ordinary commands, which a change request stores ----------

  virtual bool can_hold(const pb::Command& action) const = 0;
  /// Fixes what could otherwise change until the approval, and names the
  /// author. `is_reviewed` is whether a policy requires approval.
  virtual pb::Command frozen(const state_reader& state, pb::Command action,
                             const std::string& author, const std::string& note,
                             bool is_reviewed) const = 0;
  /// Returns who has made the unreleased edits that the action releases.
  virtual std::set<std::string> editors_of(const state_reader& state,
                                           const pb::Command& action) const;
  /// Returns the command that reverses `action`, which has not run yet.
  virtual std::optional<pb::Command>
  undo_of(const state_reader& state, const wire::Target& target,
          const pb::Command& action) const = 0;
  /// Applies it without the policy guard. Returns nullopt for the command of
  /// another API.
  virtual std::optional<applied> run(const apply_step& step,
                                     const pb::Command& action) const = 0;

  // -- Proposals: changes that the API makes itself, with a plan --------------

  /// Returns the ID of the proposal that an action has become, or 0.
  virtual std::uint64_t proposal_in(const pb::Command& action,
                                    const outcome& done) const;
  /// The action that executes an approved proposal.
  virtual pb::Command execution_of(std::uint64_t proposal,
                                   const std::string& actor) const;
  /// Makes its write as if it were approved. Returns false if that fails.
  virtual bool rehearse(const apply_step& step,
                        const wire::Change& proposal) const;
  /// Queues its new status for the API's own webhooks.
  virtual void announce(state_writer& state, std::uint64_t time_ms,
                        const wire::Change& proposal) const;
};

/// `config_apis.cpp`, beside the list of domains, defines it.
std::span<const config_api* const> config_apis();

const config_api& api_of(const wire::Target& target);
const config_api& api_of(pb::policies::Scope::Api in_scopes);

} // namespace muster::model::changes
