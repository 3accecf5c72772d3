#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::pb::apollo {
class Namespace;
class Place;
} // namespace muster::pb::apollo

namespace muster::pb::conflux {
class Config;
class Name;
} // namespace muster::pb::conflux

/// Describes what the clients of a config get, in the same way for all three
/// APIs. Reviewers see this description, and a write needs approval exactly if
/// it changes it.
namespace muster::model::changes {

/// Texts by the names of their parts. It is empty if clients get nothing.
using served_parts = std::map<std::string, std::string>;
using part_list = google::protobuf::RepeatedPtrField<wire::Part>;

served_parts served_by(const state_reader& state, const wire::Target& target);
/// The config need not be stored, but its versions must.
served_parts served_by(const state_reader& state,
                       const pb::conflux::Config& config);

part_list differences(const served_parts& before, const served_parts& after);

/// The configs whose parts the draft may have changed, by their `target_key`.
std::map<std::string, wire::Target> touched_by(const state_reader& before,
                                               const draft_state& after);

/// Returns the system that the config is copied from, as a policy names it for
/// its trust, or an empty text.
std::string source_of(const state_reader& state, const wire::Target& target);
/// Whether another datacenter or a bridge writes the config's namespace.
bool is_written_elsewhere(const state_reader& state,
                          const wire::Target& target);
/// Whether the only difference is a promotion that an earlier release has
/// scheduled.
bool is_scheduled(const state_reader& before, const state_reader& after,
                  const wire::Target& target);
/// Returns who has written the config last, if that is stored.
std::string last_author(const state_reader& state, const wire::Target& target);

wire::Target target_of(const pb::conflux::Name& name);
pb::conflux::Name conflux_name(const wire::Target& target);
pb::apollo::Place apollo_place(const wire::Target& target);
std::optional<pb::conflux::Config> conflux_row(const state_reader& state,
                                               const wire::Target& target);
std::optional<pb::apollo::Namespace> apollo_row(const state_reader& state,
                                                const wire::Target& target);

} // namespace muster::model::changes
