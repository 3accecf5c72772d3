#pragma once

#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "protocols/apis/conflux/context.hpp"

/// The operations of the Conflux config release API. REST, GraphQL and gRPC
/// only translate; permissions, content checks and responses are decided here.
namespace muster::conflux {

namespace json = boost::json;

struct fetched {
  pb::Config config;
  pb::Rule rule;
  pb::Version version; ///< decrypted, with its hash
};

/// Returns what a client with these labels gets. A caller without permission
/// also gets `not_found`.
awaitable<result<fetched>> fetch(const call& by, pb::Name name,
                                 std::vector<pb::Label> labels,
                                 consistency how = consistency::local);

struct api_response {
  unsigned status = 200; ///< HTTP status: 201 created, 202 proposed
  json::value body;
};

/// `asked` has the fields that REST takes from the path, query and body, under
/// the same names. A config is named by `id`, or by `tenant`, `app`, `env` and
/// `name`.
using operation = awaitable<result<api_response>>(const call& by,
                                                  json::object asked);

// Each operation below is described as "input -> response", in the shapes of
// views.hpp and with these abbreviations:
//
// - content: `content`, `content_encoding` ("base64"), `format`, `description`,
//   `encryption: {enabled, kek_id}`, `validate_only` (-> `{valid}`).
// - settings: `schema`, `retention_policy`, `approval_settings`. Null removes a
//   setting.
// - page: `cursor`, `limit` -> `count`, `pagination: {next_cursor}`.
// - released: -> `{success, message, config_id, version_id, revision,
//   releases}`, or 202 `{message, proposal_id, approval_status, version_id}`.
//   With `if_revision`, the change applies only if the rules still have that
//   `revision`.
//
// Changes of an existing config, except `put_config`, accept its `etag` as
// `if_etag`. While a member has an older version, it is compared only just
// before the change is proposed.

/// name (its first parts can also be in `namespace`), content, settings ->
/// config, with `version_id`
operation create_config;
/// `tenant`, `app`, `env` (each may be left out), page -> `configs`
operation list_configs;
/// (settings) -> config
operation get_config, update_config;
/// (`validate_only`) -> `{success, message}`
operation delete_config;
/// Works like `create_config`. For an existing config, it applies the settings
/// and calls `publish`, unless the default release already has that content.
/// The response also has `changed`.
operation put_config;

/// content -> `{success, message, config_id, version_id, data: {config_id,
/// version_id}}`
operation create_version;
/// page -> `versions`, the newest first
operation list_versions;
/// `version_id` -> version with content
operation get_version;

/// -> `{config_id, revision, releases}`
operation get_releases;
/// `releases` or `rules`, `comment` -> released
operation put_releases;
/// content or `version_id`, `strategy: {type: "stable" | "canary",
/// canary_labels}`, `make_default_after_mins`, `comment` -> released
operation publish;
/// `version_id` or `target_version_id`, `mode` ("stable_only", "emergency"),
/// `comment` -> released
operation rollback;
/// `labels` -> `{config_id, version_id, rule, labels}`
operation resolve;

/// `tenant`, `status`, `config_id`, page -> `proposals`
operation list_proposals;
/// `id` ("prop-7" or 7), `comment` -> proposal
operation get_proposal, approve, reject, cancel;

} // namespace muster::conflux
