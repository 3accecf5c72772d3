#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/names.hpp"
#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/base/text/json.hpp"

/// Converts between Apollo's responses, Muster's records and the bridge's
/// entries. These functions are pure.
namespace muster::bridge::releases {

namespace ap = pb::apollo;

/// Returns `app/cluster/namespace`, followed by `/branch` for a gray branch.
/// Keys are lowercase, because Apollo ignores the case of names.
std::string entry_key(const ap::Place& place, std::string_view branch = {});
/// For a gray branch, the place has the branch's name as its cluster.
result<ap::Place> parse_key(std::string_view scope, std::string_view key);

/// The content is a JSON object with sorted keys. The digest also covers the
/// visibility, which decides whether other applications get the values.
wire::Value to_value(const ap::Release& release, bool is_public);

/// The error for a response that lacks a required field.
std::unexpected<error> malformed(std::string_view expected);
result<ap::Release> parse_release(const common::json_value& response);

/// The applications that have a public namespace of one name.
struct public_use {
  std::string owner; ///< empty if it is not known
  std::vector<std::string> apps;
};

/// The bodies of Apollo's responses about one release.
struct responses {
  std::string release, space, apps, access_keys;
};

/// What Muster needs to publish a release, and to create its namespace.
struct details {
  ap::Release release;
  /// They have the released values, and the comments and order of the draft.
  std::vector<ap::Item> items;
  /// Its application is empty if the owner of a public one is not known.
  ap::Definition definition;
  std::vector<std::string> sharing_apps; ///< lowercase
  std::vector<ap::App> apps;             ///< the release's, and the owner
  /// Absent if Apollo does not reveal them.
  std::optional<std::vector<ap::AccessKey>> access_keys;
};

/// The details travel as JSON in the `description` of a value.
std::string encode_details(const responses& bodies, const public_use& use);
result<details> parse_details(const common::json_value& encoded);
/// Returns only the items, from the `content` of a value.
details details_of_content(const common::json_value& content);

} // namespace muster::bridge::releases
