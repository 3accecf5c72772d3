#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/releases/tables.hpp"

/// What the parts of this domain share.
namespace muster::model::releases {

/// One change on its way. `state` is a draft that is thrown away if the change
/// is refused, so a part may write before it knows.
struct work {
  state_writer& state;
  std::uint64_t time_ms;
  std::uint64_t index;
  const std::string& actor;
  cx::Changed out = {};

  /// Above all that were drawn of this kind before, and at least `floor`.
  std::uint64_t draw(std::string_view kind, std::uint64_t floor = 1);
};

// -- configs.cpp

/// `permission_denied` if it is suspended. One that is not there has no quotas.
result<cx::Tenant> active_tenant(const work& on, const std::string& name);

result<void> create(work& on, const cx::Change::Create& what);
result<void> add_version(work& on, const cx::Change::AddVersion& what);
result<void> act(work& on, const cx::Change::Act& what);
result<void> configure(work& on, const cx::Change::Configure& what);
result<void> remove(work& on, std::uint64_t id);
result<void> promote(work& on, std::uint64_t id);
result<void> prune(work& on, std::uint64_t id);
/// Changes nothing if it fails.
result<void> execute(work& on, const cx::Proposal& approved);

// -- proposals.cpp

result<void> propose(work& on, const cx::Config& config, cx::Plan plan);
result<void> decide(work& on, const cx::Change::Decide& what);
/// Of a config that is deleted.
void end_proposals(work& on, std::uint64_t config);
std::vector<cx::Proposal> open_proposals(const state_reader& state,
                                         std::uint64_t config);
result<void> add_webhook(work& on, cx::Webhook hook);
result<void> remove_webhook(work& on, std::uint64_t id);
void delivered(work& on, const cx::Change::Delivered& what);

// -- plans.cpp

/// Changes rules and promotion as the plan says, whose versions have their ids.
/// -> the version that it brings, else the default one, else 0
std::uint64_t follow(const cx::Plan& plan, std::uint64_t time_ms,
                     cx::Config& config);
/// The waiting canary becomes the default, and its rules go.
void make_canary_default(cx::Config& config);
std::vector<std::uint64_t> versions_in(const cx::Plan& plan);

/// Tells of each version, the newest first and while `visit` returns true, what
/// it is kept for; empty: for nothing.
void judge_versions(
    const state_reader& state, const cx::Config& config, std::uint64_t now_ms,
    const std::function<bool(const cx::Version&, std::string_view)>& visit);

} // namespace muster::model::releases
