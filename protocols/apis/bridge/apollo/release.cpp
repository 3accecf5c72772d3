#include "protocols/apis/bridge/apollo/release.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <ranges>
#include <utility>

#include "actors/core/base/json_text.hpp"
#include "protocols/base/text/digest.hpp"

namespace muster::bridge::releases {

namespace {

using common::json_kind;
using common::json_value;

std::string text_of(const json_value& object, std::string_view name) {
  return std::string(object[name].text());
}

/// Omits an empty key, which stands for a comment.
std::map<std::string_view, std::string_view>
values_of(const ap::Release& release) {
  std::map<std::string_view, std::string_view> values;
  for (const auto& pair : release.values())
    if (!pair.key().empty())
      values[pair.key()] = pair.value();
  return values;
}

std::vector<ap::Item> released_items(const ap::Release& release,
                                     const json_value& drafts) {
  auto remaining = values_of(release);
  std::vector<ap::Item> items;
  const auto add = [&](std::string_view key, const json_value& draft) {
    const auto released = remaining.extract(key);
    if (!released && !key.empty())
      return;
    auto& item = items.emplace_back();
    item.set_key(std::string(key));
    if (released)
      item.set_value(std::string(released.mapped()));
    item.set_comment(text_of(draft, "comment"));
    if (const auto type = draft["type"].text();
        type == "1" || type == "2" || type == "3")
      item.set_type(static_cast<std::uint32_t>(type.front() - '0'));
  };
  for (const auto& draft : drafts.items())
    add(draft["key"].text(), draft);
  for (const auto& pair : release.values())
    add(pair.key(), json_value());
  return items;
}

ap::App parse_app(const json_value& object) {
  ap::App app;
  app.set_app(text_of(object, "appId"));
  app.set_name(text_of(object, "name"));
  app.set_org_id(text_of(object, "orgId"));
  app.set_org_name(text_of(object, "orgName"));
  app.set_owner_name(text_of(object, "ownerName"));
  app.set_owner_email(text_of(object, "ownerEmail"));
  return app;
}

std::vector<ap::AccessKey> parse_access_keys(const json_value& array) {
  std::vector<ap::AccessKey> keys;
  for (const auto& object : array.items()) {
    auto& key = keys.emplace_back();
    key.set_secret(text_of(object, "secret"));
    key.set_is_enabled(object["enabled"].text() != "false");
    key.set_only_observes(object["mode"].text() == "1");
  }
  return keys;
}

} // namespace

std::string entry_key(const ap::Place& place, std::string_view branch) {
  auto key = place.app() + '/' + place.cluster() + '/' + place.name();
  if (!branch.empty())
    key.append("/").append(branch);
  return ascii::lower(key);
}

result<ap::Place> parse_key(std::string_view scope, std::string_view key) {
  std::vector<std::string_view> parts;
  for (const auto part : std::views::split(key, '/'))
    parts.emplace_back(part.begin(), part.end());
  const auto env = model::apollo::env_named(scope);
  if (env.empty() || parts.size() < 3 || parts.size() > 4
      || !std::ranges::all_of(parts, model::apollo::is_name))
    return fail(errc::invalid_argument,
                "Muster does not allow this application, cluster or "
                "namespace name");
  return model::apollo::place_of(env, parts[0],
                                 parts[parts.size() == 4 ? 3 : 1], parts[2]);
}

wire::Value to_value(const ap::Release& release, bool is_public) {
  std::string content = "{";
  for (const auto& [key, text] : values_of(release)) {
    content += content.size() == 1 ? "\n  " : ",\n  ";
    append_json_string(content, key);
    content += ": ";
    append_json_string(content, text);
  }
  content += "\n}\n";
  wire::Value value;
  value.set_digest(common::md5_hex(content) + (is_public ? "-public" : ""));
  value.set_content(std::move(content));
  value.set_type("json");
  return value;
}

std::unexpected<error> malformed(std::string_view expected) {
  return fail(errc::data_loss,
              "the response is not " + std::string(expected)
                  + "; the URL must be that of Apollo's portal");
}

result<ap::Release> parse_release(const json_value& response) {
  const auto& values = response["configurations"];
  if (!values.is(json_kind::object))
    return malformed("a release");
  ap::Release release;
  release.set_title(text_of(response, "name"));
  release.set_comment(text_of(response, "comment"));
  release.mutable_stamps()->set_created_by(
      text_of(response, "dataChangeCreatedBy"));
  for (const auto& member : values.members()) {
    auto& pair = *release.add_values();
    pair.set_key(std::string(member.name));
    pair.set_value(std::string(member.value.text()));
  }
  return release;
}

std::string encode_details(const responses& bodies, const public_use& use) {
  auto text = R"({"release":)" + bodies.release + R"(,"namespace":)"
              + bodies.space + R"(,"apps":)" + bodies.apps + R"(,"accessKeys":)"
              + bodies.access_keys + R"(,"owner":)";
  append_json_string(text, use.owner);
  text += R"(,"sharingApps":[)";
  for (const auto& app : use.apps) {
    if (text.back() != '[')
      text += ',';
    append_json_string(text, app);
  }
  return text + "]}";
}

result<details> parse_details(const json_value& encoded) {
  auto release = parse_release(encoded["release"]);
  MUSTER_TRY(release);
  const auto& space = encoded["namespace"];
  if (!space["isPublic"].is(json_kind::flag))
    return malformed("a namespace");
  details out;
  out.release = std::move(*release);
  const auto& place = *out.release.mutable_place() = model::apollo::place_of(
      {}, space["appId"].text(), space["clusterName"].text(),
      space["namespaceName"].text());
  out.items = released_items(out.release, space["items"]);
  const bool is_public = space["isPublic"].text() == "true";
  out.definition.set_is_public(is_public);
  out.definition.set_app(is_public ? text_of(encoded, "owner") : place.app());
  out.definition.set_name(place.name());
  out.definition.set_comment(text_of(space, "comment"));
  for (const auto& app : encoded["sharingApps"].items())
    out.sharing_apps.push_back(ascii::lower(app.text()));
  for (const auto& app : encoded["apps"].items())
    out.apps.push_back(parse_app(app));
  if (encoded["accessKeys"].is(json_kind::array))
    out.access_keys = parse_access_keys(encoded["accessKeys"]);
  return out;
}

details details_of_content(const json_value& content) {
  details out;
  for (const auto& member : content.members()) {
    auto& item = out.items.emplace_back();
    item.set_key(std::string(member.name));
    item.set_value(std::string(member.value.text()));
  }
  return out;
}

} // namespace muster::bridge::releases
