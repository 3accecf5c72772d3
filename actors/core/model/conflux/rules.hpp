#pragma once

#include <cstddef>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "muster/conflux.pb.h"

/// Validates the names and labels of Conflux, the config release API, and
/// matches clients to release rules. Pure, any thread. Errors are
/// `invalid_argument` and name the cause.
namespace muster::model::releases {

inline constexpr std::size_t part_bytes_max = 128;
inline constexpr std::size_t name_bytes_max = 255;
inline constexpr std::size_t label_name_bytes_max = 64;
inline constexpr std::size_t label_value_bytes_max = 256;
inline constexpr int labels_max = 16; ///< per rule
inline constexpr int rules_max = 64;  ///< per config

using label_list = google::protobuf::RepeatedPtrField<pb::conflux::Label>;
using rule_list = google::protobuf::RepeatedPtrField<pb::conflux::Rule>;

/// Validates a tenant or application name. `subject` names it in the message.
result<void> check_part(std::string_view subject, std::string_view text);
result<void> check_name(const pb::conflux::Name& name);
/// Validates a rule's labels. A client's labels are not restricted.
result<void> check_labels(const label_list& labels);
result<void> check_rules(const rule_list& rules);

/// Ignores letter case.
bool same_label_name(std::string_view a, std::string_view b);
/// Whether each of `wanted` is among `labels`.
bool has_labels(const label_list& labels, const label_list& wanted);

/// Returns the value of the label `zone`, or an empty text.
std::string_view zone_in(const label_list& labels);

/// Returns the highest-priority rule whose labels the client has, and the first
/// of them on a tie. Returns null if no rule matches.
const pb::conflux::Rule* match(const rule_list& rules,
                               const label_list& labels);
/// Returns the rule without labels, or null.
const pb::conflux::Rule* default_rule(const rule_list& rules);

} // namespace muster::model::releases
