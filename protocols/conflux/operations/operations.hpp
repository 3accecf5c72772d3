#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "protocols/conflux/door.hpp"

/// What can be done with configs. REST, GraphQL and gRPC only translate: the
/// rights, the checks of contents and the answers are decided here.
namespace muster::conflux {

namespace json = boost::json;

struct fetched {
  pb::Config config;
  pb::Rule rule;
  pb::Version version; ///< in the clear, with its hash
};

/// What a client with these labels gets. `not_found` also if it may not.
awaitable<result<fetched>> fetch(const call& by, pb::Name name,
                                 std::vector<pb::Label> labels,
                                 freshness how = freshness::here);

struct answer {
  unsigned status = 200; ///< of HTTP: 201 made, 202 proposed
  json::value body;
};

/// `asked` has what REST takes from path, query and body, under those names. A
/// config is named by `id`, or by `tenant`, `app`, `env` and `name`.
using operation = awaitable<result<answer>>(const call& by, json::object asked);

// What each is given -> its answer, in the shapes of views.hpp.
//
// content:  `content`, `content_encoding` ("base64"), `format`, `description`,
//           `encryption: {enabled, kek_id}`, `validate_only` (-> `{valid}`)
// settings: `schema`, `retention_policy`, `approval_settings`; null removes
// page:     `cursor`, `limit` -> `count`, `pagination: {next_cursor}`
// released: -> `{success, message, config_id, version_id, revision, releases}`,
//           or 202 `{message, proposal_id, approval_status, version_id}`. With
//           `if_revision` only if the rules are still of that `revision`.

/// Name (its first parts also as `namespace`), content, settings -> config,
/// with `version_id`.
operation create_config;
/// `tenant`, `app`, `env` (each may be left out), page -> `configs`
operation list_configs;
/// (settings) -> config
operation get_config, update_config;
/// -> `{success, message}`
operation delete_config;
/// `create_config`, or for one that is there its settings and `publish`, unless
/// the default release has that content already. Adds `changed`.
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
