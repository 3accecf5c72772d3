#include "protocols/apis/nacos/ai/model/asset.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/ai/spec_copies.hpp"
#include "protocols/base/formats/yaml_reader.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::nacos::ai::asset {

namespace {

namespace spec_copies = model::ai::spec_copies;
using model::ai::asset::check_remark;
using model::ai::asset::latest_label;
using model::ai::asset::versions_with;

constexpr std::string_view manual_name = "SKILL.md";
constexpr std::size_t front_matter_bytes_max = 16U << 10U;
constexpr std::size_t path_bytes_max = 1024;

/// Clients unpack the path under a folder of their own and reject any `..`.
void check_path(std::string_view path) {
  const auto is_odd = [](unsigned char c) {
    return c < ' ' || c == '\\' || c == ':';
  };
  if (path.empty() || path.size() > path_bytes_max || path.starts_with('/')
      || path.ends_with('/') || path.contains("..")
      || std::ranges::any_of(path, is_odd))
    reject(fault::invalid,
           in_backticks(to_utf8(path.substr(0, path_bytes_max)))
               + " is not a relative file path inside the folder");
}

std::string bytes_of(const object& resource) {
  auto content = text_in(resource, "content");
  if (text_in(object_in(resource, "metadata"), "encoding") != "base64")
    return content;
  content.erase(content.find_last_not_of('=') + 1);
  auto bytes = decode(base64::plain, content);
  if (!bytes)
    reject(fault::invalid, "a resource's content is not valid base64");
  return std::move(*bytes);
}

object resource_of_file(std::string_view path, const std::string& content) {
  check_path(path);
  const auto slash = path.rfind('/');
  object out;
  out["name"] = path.substr(slash + 1);
  out["type"] = path.substr(0, slash == std::string_view::npos ? 0 : slash);
  if (is_utf8(content) && !content.contains('\0')) {
    out["content"] = content;
  } else {
    out["content"] = encode(base64::plain, content);
    object_at(out, "metadata")["encoding"] = "base64";
  }
  return out;
}

std::string path_of(const object& resource) {
  auto path = text_in(resource, "type");
  path.append(path.empty() ? "" : "/").append(text_in(resource, "name"));
  check_path(path);
  return path;
}

/// Validates a card and returns its stored form. The member named by `main`
/// holds the main file.
object checked_card(const object& card, std::string_view main) {
  using boost::json::kind;
  object out;
  copy_members(out, card, {"name", "description", main, "resource"});
  check_members(out, kind::string, {"description", main});
  check_members(out, kind::object, {"resource"});
  if (common::blank(text_in(out, main)))
    reject(fault::missing,
           "Required parameter " + in_backticks(main) + " not present");
  if (object_at(out, "resource").size() > skill_limits.entries_max)
    reject(fault::invalid, "a version has at most "
                               + std::to_string(skill_limits.entries_max)
                               + " files");
  for (const auto& each : object_in(out, "resource")) {
    const auto& resource = object_of(each.value());
    check_members(resource, kind::string, {"name", "type", "content"});
    check_members(resource, kind::object, {"metadata"});
  }
  return out;
}

/// Returns the file with this name that is closest to the archive's root.
const common::zip_entry& main_file(const std::vector<common::zip_entry>& files,
                                   std::string_view name) {
  const common::zip_entry* found = nullptr;
  for (const auto& file : files)
    if (file.name.substr(file.name.rfind('/') + 1) == name
        && (!found || file.name.size() < found->name.size()))
      found = &file;
  if (!found || !is_utf8(found->content))
    reject(fault::invalid,
           "the archive has no " + in_backticks(name) + " in UTF-8");
  return *found;
}

/// Returns the other files as resources, keyed by path.
object resources_beside(const common::zip_entry& main,
                        const std::vector<common::zip_entry>& files) {
  const auto root = main.name.substr(0, main.name.rfind('/') + 1);
  object out;
  for (const auto& file : files) {
    if (&file == &main || file.name.starts_with("__MACOSX/")
        || file.name.ends_with(".DS_Store"))
      continue;
    if (!file.name.starts_with(root))
      reject(fault::invalid, in_backticks(file.name)
                                 + " is outside of the folder of "
                                 + in_backticks(main.name));
    const auto path = file.name.substr(root.size());
    out[path] = resource_of_file(path, file.content);
  }
  return out;
}

/// Returns the top-level scalars of the YAML front matter of a `SKILL.md`.
object front_matter(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF"))
    text.remove_prefix(3);
  const auto head = text.substr(0, front_matter_bytes_max);
  const auto end = std::min(head.find("\n---"), head.find("\r---"));
  if (!text.starts_with("---") || end == std::string_view::npos)
    reject(fault::invalid, "SKILL.md must begin with up to 16 KiB of YAML "
                           "between two lines of `---`");
  common::yaml_reader in(text.substr(0, end));
  object out;
  std::string key;
  bool is_key = true;
  int depth = 0;
  for (auto at = in.next(); at != YAML_STREAM_END_EVENT; at = in.next()) {
    if (at == YAML_NO_EVENT)
      reject(fault::invalid, "the front matter of SKILL.md is not valid YAML");
    if (at == YAML_MAPPING_START_EVENT || at == YAML_SEQUENCE_START_EVENT) {
      ++depth;
      continue;
    }
    if (at == YAML_MAPPING_END_EVENT || at == YAML_SEQUENCE_END_EVENT)
      --depth;
    if (depth != 1)
      continue;
    if (at == YAML_SCALAR_EVENT && is_key)
      key = in.scalar();
    else if (at == YAML_SCALAR_EVENT)
      out[key] = common::trim(in.scalar());
    is_key = !is_key;
  }
  return out;
}

} // namespace

array read_tags(std::string_view tags) {
  check_remark("bizTags", tags);
  if (common::trim(tags).starts_with('[')) {
    auto list = parse_value(tags);
    if (!list.is_array()
        || !std::ranges::all_of(list.get_array(), &value::is_string))
      reject(fault::invalid, "`bizTags` must be a list of strings");
    return std::move(list.get_array());
  }
  array out;
  for (const auto piece : std::views::split(tags, ','))
    if (const auto one = common::trim({piece.begin(), piece.end()});
        !one.empty())
      out.emplace_back(one);
  return out;
}

object summary(const layout& kind, const object& index,
               std::string_view space) {
  object out;
  copy_members(out, index,
               {"schemaVersion", kind.name_member, "description",
                "latestVersion", "gmtModified"});
  out["labels"] = object_in(index, "labels");
  if (has(index, "latestVersion"))
    object_at(out, "labels")[latest_label] = index.at("latestVersion");
  out["onlineCnt"] = versions_with(index, "online").size();
  for (const auto& version : versions_with(index, "draft"))
    out["editingVersion"] = version;
  if (is_prompt(kind)) {
    out["bizTags"] = array_in(index, "bizTags");
    return out;
  }
  out["namespaceId"] = space;
  out["bizTags"] = serialize(array_in(index, "bizTags"));
  out["enable"] = flag_in(index, "enable", true);
  out["scope"] = flag_in(index, "private") ? "PRIVATE" : "PUBLIC";
  out["updateTime"] = value(out["gmtModified"]);
  return out;
}

array versions_of(const layout& kind, const object& index) {
  array out;
  for (const auto& each :
       std::views::reverse(array_in(index, "versionDetails"))) {
    auto row = object_of(each);
    copy_members(row, index, {kind.name_member});
    if (!is_prompt(kind)) {
      row["author"] = text_in(row, "srcUser");
      row["updateTime"] = value(row["gmtModified"]);
    }
    out.push_back(std::move(row));
  }
  return out;
}

object prompt_content(std::string_view text, std::string_view variables,
                      std::string_view message) {
  if (common::blank(text))
    reject(fault::missing, "Required parameter `template` not present");
  object out{{"template", text}, {"commitMsg", message}};
  out["variables"] = parse_value(common::blank(variables) ? "[]" : variables);
  if (!has(out, "variables"))
    reject(fault::invalid, "`variables` must be a JSON list");
  check_lists(out, {"variables"});
  return out;
}

object skill_content(const object& card) {
  auto out = checked_card(card, "skillMd");
  std::set<std::string> paths;
  for (const auto& file : files_of_skill(out))
    if (!paths.insert(file.name).second)
      reject(fault::invalid, in_backticks(file.name) + " appears twice");
  return out;
}

object skill_of_files(const std::vector<common::zip_entry>& files) {
  const auto& manual = main_file(files, manual_name);
  auto card = front_matter(manual.content);
  card["skillMd"] = manual.content;
  card["resource"] = resources_beside(manual, files);
  auto out = skill_content(card);
  copy_members(out, card, {"version"});
  return out;
}

std::vector<common::zip_entry> files_of_skill(const object& skill) {
  const auto name = text_in(skill, "name");
  check_word("name", name, 128, "._-");
  check_path(name);
  const auto root = name + '/';
  std::vector<common::zip_entry> out;
  out.push_back({root + std::string(manual_name), text_in(skill, "skillMd")});
  for (const auto& each : object_in(skill, "resource")) {
    const auto& resource = object_of(each.value());
    out.push_back({root + path_of(resource), bytes_of(resource)});
  }
  return out;
}

object spec_content(const object& card) {
  auto out = checked_card(card, "content");
  copy_members(out, card, {"bizTags"});
  check_members(out, boost::json::kind::string, {"bizTags"});
  object by_id;
  for (const auto& each : object_in(out, "resource")) {
    auto resource = object_of(each.value());
    const auto path = path_of(resource);
    // The SDK treats any resource with this name as the manifest.
    if (text_in(resource, "name") == spec_copies::manifest_name) {
      resource["name"] = path;
      resource["type"] = "";
    }
    const auto id = spec_copies::resource_id(resource);
    if (path == spec_copies::manifest_name || by_id.contains(id))
      reject(fault::invalid,
             in_backticks(path) + " has the id of another file");
    by_id[id] = std::move(resource);
  }
  out["resource"] = std::move(by_id);
  return out;
}

object spec_of_files(const std::vector<common::zip_entry>& files) {
  const auto& file = main_file(files, spec_copies::manifest_name);
  const auto manifest = parse_object(file.content, spec_copies::manifest_name);
  object card;
  copy_members(card, manifest, {"name", "description"});
  const auto name = text_in(object_in(manifest, "worker"), "suggested_name");
  if (!name.empty())
    card["name"] = name;
  if (text_in(card, "name").empty())
    reject(fault::invalid,
           "manifest.json has no `worker.suggested_name` and no `name`");
  card["content"] = file.content;
  for (const auto* member : {"bizTags", "tags"})
    if (const auto& tags = array_in(manifest, member); !tags.empty())
      card["bizTags"] = serialize(tags);
    else if (has(manifest, member))
      card["bizTags"] = text_in(manifest, member);
  auto resources = resources_beside(file, files);
  // The type of any other file is its folder.
  if (resources.contains("Dockerfile"))
    object_at(resources, "Dockerfile")["type"] = "dockerfile";
  if (resources.contains("tool-analysis.json"))
    object_at(resources, "tool-analysis.json")["type"] = "tool-analysis";
  card["resource"] = std::move(resources);
  return spec_content(card);
}

} // namespace muster::nacos::ai::asset
