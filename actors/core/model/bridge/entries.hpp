#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/orphan_kind.hpp"
#include "muster/bridge.pb.h"

/// How a bridge reads, writes and protects Muster's configs and Consul keys.
namespace muster::model::bridged {

std::string digest_of_key(std::string_view value, std::uint64_t flags);

/// These two convert between a config's metadata and the members of a value.
const std::string& field_of(const pb::bridge::Value& value,
                            const config_field& field);
void set_field(pb::bridge::Value& value, const config_field& field,
               std::string text);

/// Makes a namespace read-only for all but the bridge, or writable again.
applied protect(const apply_step& step,
                const pb::bridge::Change::Protection& change);
extern const orphan_kind lifted_protections;
applied write_config(const apply_step& step, const std::string& bridge_id,
                     const pb::bridge::Change::Write& change);
applied write_key(const apply_step& step,
                  const pb::bridge::Change::Write& change);

/// Responds to the queries for configs and keys.
void read_entries(const state_reader& state, const pb::bridge::Read& request,
                  pb::bridge::Found& output);

} // namespace muster::model::bridged
