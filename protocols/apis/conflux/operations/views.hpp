#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "muster/conflux.pb.h"

/// Converts records to the JSON responses of the Conflux config release API,
/// without I/O. Unset fields are null.
namespace muster::conflux {

namespace json = boost::json;
namespace pb = muster::pb::conflux;

/// `tenant/app/env/name`
std::string path_text(const pb::Name& name);
/// `prop-7`
std::string proposal_text(std::uint64_t id);

/// `{labels: {name: value}, version_id, priority}`
json::object view_of(const pb::Rule& rule);
json::array rules_view(const google::protobuf::RepeatedPtrField<pb::Rule>& all);

/// `{strategy: "AND" | "OR", rules: [{type: "count" | "days", keep}]}`; null
/// without rules.
json::value view_of(const pb::Retention& policy);

/// `{id, namespace: {tenant, app, env}, name, format, latest_version_id,
/// version_count, releases: [rule], revision, schema, retention_policy,
/// approval_settings: {required, webhook_id}, is_encrypted,
/// next_default: {version_id, at}, mirror_note, created_at, updated_at}`
json::object view_of(const pb::Config& config);

/// `{id, config_id, format, content_hash, size, creator, description,
/// is_encrypted, kek_id, created_at}`
json::object view_of(const pb::Version& version, std::uint64_t config);
/// Adds `content` and `content_encoding`, which is "text", or "base64" for
/// bytes that are not UTF-8.
void add_content(json::object& to, std::string_view content);

/// `{id: "prop-7", status, config_id, namespace, name, proposer, created_at,
/// base_revision, proposed_changes, history: [{event, actor, comment,
/// timestamp}]}`. The changes have `comment` and, depending on their `type`:
/// - "releases": `releases`
/// - "publish": `version_id`, `canary_labels`, `make_default_after_mins`
/// - "rollback": `version_id`, `mode`
json::object view_of(const pb::Proposal& proposal);

} // namespace muster::conflux
