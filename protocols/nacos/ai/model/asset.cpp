#include "protocols/nacos/ai/model/asset.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/common/formats/yaml_reader.hpp"
#include "protocols/common/text/digest.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/nacos/ai/model/spec_copies.hpp"

namespace muster::nacos::ai::asset {

namespace {

constexpr std::string_view latest_label = "latest";
constexpr std::string_view manual_name = "SKILL.md";
constexpr std::size_t labels_max = 64;
/// The limit on descriptions, messages and tags, which are stored in the index.
constexpr std::size_t remark_bytes_max = 4096;
constexpr std::size_t front_matter_bytes_max = 16U << 10U;
constexpr std::size_t path_bytes_max = 1024;

std::string_view prompt_group(std::string_view /*data_id*/) {
  return prompts.index_group;
}

std::string_view skill_group(std::string_view /*data_id*/) {
  return "nacos-ai-skill-version";
}

using triple = std::array<std::uint32_t, 3>;

std::optional<triple> numbers_of(std::string_view version) {
  triple out{};
  std::size_t count = 0;
  for (const auto piece : std::views::split(version, '.')) {
    const auto number =
        parse_number<std::uint32_t>({piece.begin(), piece.end()});
    if (!number || count == out.size())
      return std::nullopt;
    out[count++] = *number;
  }
  return count == out.size() ? std::optional(out) : std::nullopt;
}

const array& rows_of(const object& index) {
  return array_in(index, "versionDetails");
}

std::string next_version(const object& index) {
  triple top{};
  for (const auto& row : rows_of(index))
    if (const auto its = numbers_of(text_in(object_of(row), "version")))
      top = std::max(top, *its);
  return std::to_string(top[0]) + '.' + std::to_string(top[1]) + '.'
         + std::to_string(std::uint64_t{top[2]} + 1);
}

std::vector<std::string> versions_with(const object& index,
                                       std::string_view status) {
  std::vector<std::string> out;
  for (const auto& row : rows_of(index))
    if (text_in(object_of(row), "status") == status)
      out.push_back(text_in(object_of(row), "version"));
  return out;
}

void check_remark(std::string_view what, std::string_view text) {
  if (text.size() > remark_bytes_max)
    reject(fault::invalid, ticked(what) + " has more than "
                               + std::to_string(remark_bytes_max) + " bytes");
}

/// Clients unpack the path under a folder of their own and reject any `..`.
void check_path(std::string_view path) {
  const auto is_odd = [](unsigned char c) {
    return c < ' ' || c == '\\' || c == ':';
  };
  if (path.empty() || path.size() > path_bytes_max || path.starts_with('/')
      || path.ends_with('/') || path.contains("..")
      || std::ranges::any_of(path, is_odd))
    reject(fault::invalid,
           ticked(to_utf8(path.substr(0, path_bytes_max)))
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
           "Required parameter " + ticked(main) + " not present");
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
    reject(fault::invalid, "the archive has no " + ticked(name) + " in UTF-8");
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
      reject(fault::invalid, ticked(file.name) + " is outside of the folder of "
                                 + ticked(main.name));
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

constinit const layout prompts{.index_group = "nacos-ai-prompt",
                               .index_suffix = ".label-version-mapping.json",
                               .name_member = "promptKey",
                               .part_group = &prompt_group};
constinit const layout skills{.index_group = "nacos-ai-skill",
                              .index_suffix = ".json",
                              .name_member = "name",
                              .part_group = &skill_group};
constinit const layout specs{.index_group = "nacos-ai-agentspec",
                             .index_suffix = ".json",
                             .name_member = "name",
                             .place_of = &spec_copies::place_of};

std::string content_part(const layout& kind, std::string_view name,
                         std::string_view version) {
  std::string out(name);
  return out.append(is_prompt(kind) ? "." : ":")
      .append(version)
      .append(".json");
}

std::string descriptor_part(std::string_view name) {
  return content_part(prompts, name, "descriptor");
}

bool is_foreign(const object& index) {
  return !index.empty() && !has(index, "versionDetails");
}

void adopt(object& index, const object& descriptor) {
  copy_members(index, descriptor, {"description", "bizTags"});
  array rows;
  for (const auto& version : array_in(index, "versions"))
    rows.push_back(object{{"version", version}, {"status", "online"}});
  index["versionDetails"] = std::move(rows);
}

editor::editor(const layout& kind, std::string name, object index,
               std::string user, std::uint64_t now_ms)
    : kind_(kind), name_(std::move(name)), user_(std::move(user)),
      now_ms_(now_ms), next_{.index = std::move(index)} {
  if (!next_.index.empty())
    return;
  check_word(kind_.name_member, name_, 128, "._-");
  next_.index["schemaVersion"] = 1;
  next_.index[kind_.name_member] = name_;
  next_.index["owner"] = user_;
}

object& editor::row_of(const std::string& version) {
  check_version(version);
  choose(kind_, next_.index, version, {});
  return version_row(array_at(next_.index, "versionDetails"), version);
}

std::string editor::draft() const {
  const auto drafts = versions_with(next_.index, "draft");
  return drafts.empty() ? std::string() : drafts.front();
}

std::string editor::required_draft() const {
  auto version = draft();
  if (version.empty())
    reject(fault::not_found, ticked(name_) + " has no draft");
  return version;
}

void editor::store(const std::string& version, object content) {
  content[kind_.name_member] = name_;
  content["version"] = version;
  check_remark("commitMsg", text_in(content, "commitMsg"));
  if (!is_prompt(kind_))
    describe(text_in(content, "description"));
  if (const auto tags = text_in(content, "bizTags"); !tags.empty())
    tag(tags);
  const auto text = serialize(content);
  auto& row = row_of(version);
  copy_members(row, content, {"commitMsg", "description"});
  row["srcUser"] = user_;
  row["gmtModified"] = now_ms_;
  row["md5"] = common::md5_hex(text);
  next_.parts[content_part(kind_, name_, version)] = text;
  if (is_spec(kind_))
    spec_copies::put(next_, row, content);
}

void editor::add_version(const std::string& version, object content) {
  check_version(version);
  // With more or fewer dots, the config name could belong to another prompt.
  if (is_prompt(kind_) && !numbers_of(version))
    reject(fault::invalid, "`version` must be like 1.0.0");
  if (find_version(rows_of(next_.index), version))
    reject(fault::conflict,
           ticked(name_) + " has version " + ticked(version) + " already");
  auto& row = version_row(array_at(next_.index, "versionDetails"), version);
  row["status"] = "draft";
  row["createTime"] = now_ms_;
  store(version, std::move(content));
}

std::string editor::add_draft(std::string version, object content) {
  if (!draft().empty())
    reject(fault::conflict, ticked(name_) + " has a draft already: " + draft());
  if (version.empty())
    version = next_version(next_.index);
  add_version(version, std::move(content));
  return version;
}

void editor::replace_draft(object content) {
  store(required_draft(), std::move(content));
}

void editor::drop_draft() {
  const auto version = required_draft();
  if (is_spec(kind_))
    spec_copies::drop(next_, row_of(version));
  auto& rows = array_at(next_.index, "versionDetails");
  erase_versions(rows, version);
  if (!is_prompt(kind_) && !rows.empty())
    describe(text_in(object_of(rows.back()), "description"));
  next_.parts[content_part(kind_, name_, version)] = nullptr;
}

void editor::add_published(const std::string& version, object content) {
  add_version(version, std::move(content));
  submit(version);
}

std::string editor::submit(std::string version) {
  if (version.empty())
    version = required_draft();
  if (text_in(row_of(version), "status") != "draft")
    reject(fault::invalid, "version " + ticked(version) + " is not a draft");
  publish(version, true, true);
  return version;
}

void editor::publish(const std::string& version, bool as_latest, bool forced) {
  if (forced)
    row_of(version)["status"] = "online";
  else
    set_online(version, true);
  if (as_latest)
    next_.index["latestVersion"] = version;
}

void editor::set_online(const std::string& version, bool online) {
  auto& row = row_of(version);
  if (text_in(row, "status") == "draft")
    reject(fault::invalid, "version " + ticked(version) + " was not submitted");
  row["status"] = online ? "online" : "offline";
}

void editor::bind(std::string_view label, const std::string& version) {
  check_word("label", label, 64, "._-");
  const auto status = text_in(row_of(version), "status");
  if (status == "draft" || (label == latest_label && status != "online"))
    reject(fault::invalid, "version " + ticked(version) + " is not online");
  if (label == latest_label) {
    next_.index["latestVersion"] = version;
    return;
  }
  auto& labels = object_at(next_.index, "labels");
  labels[label] = version;
  if (labels.size() > labels_max)
    reject(fault::invalid,
           "there are at most " + std::to_string(labels_max) + " labels");
}

void editor::unbind(std::string_view label) {
  check_word("label", label, 64, "._-");
  if (label == latest_label)
    reject(fault::invalid, "the label `latest` can be moved but not removed");
  object_at(next_.index, "labels").erase(label);
}

void editor::replace_labels(const object& labels) {
  next_.index.erase("labels");
  for (const auto& label : labels)
    bind(label.key(), text_in(labels, label.key()));
}

void editor::describe(std::string_view description) {
  check_remark("description", description);
  next_.index["description"] = description;
}

void editor::tag(std::string_view tags) {
  next_.index["bizTags"] = read_tags(tags);
}

void editor::enable(bool enabled) {
  next_.index["enable"] = enabled;
}

void editor::set_scope(std::string_view scope) {
  const bool is_private = common::same_letters(scope, "PRIVATE");
  if (!is_private && !common::same_letters(scope, "PUBLIC"))
    reject(fault::invalid, "`scope` must be `PUBLIC` or `PRIVATE`");
  next_.index["private"] = is_private;
}

void editor::erase() {
  auto& rows = array_at(next_.index, "versionDetails");
  if (is_spec(kind_))
    for (const auto& row : rows)
      spec_copies::drop(next_, object_of(row));
  for (const auto& gone : erase_versions(rows, {}))
    next_.parts[content_part(kind_, name_, gone)] = nullptr;
}

change editor::finish() && {
  auto& index = next_.index;
  const auto online = versions_with(index, "online");
  index["versions"] = array(online.begin(), online.end());
  index["gmtModified"] = now_ms_;
  if (online.empty())
    index.erase("latestVersion");
  else if (std::ranges::count(online, text_in(index, "latestVersion")) == 0)
    index["latestVersion"] = online.back();
  if (is_spec(kind_)) {
    const auto* row =
        find_version(rows_of(index), text_in(index, "latestVersion"));
    // Configs have no owner, so a private spec must not get a pointer.
    const bool is_shown =
        row && is_served(index, *row) && !flag_in(index, "private");
    spec_copies::point(next_, is_shown ? row : nullptr);
  }
  if (rows_of(index).empty())
    index.clear();
  if (is_prompt(kind_)) {
    object descriptor;
    copy_members(descriptor, index,
                 {"schemaVersion", "promptKey", "description", "bizTags"});
    auto& part = next_.parts[descriptor_part(name_)];
    if (!index.empty())
      part = serialize(descriptor);
  }
  return std::move(next_);
}

const object& choose(const layout& kind, const object& index,
                     std::string_view version, std::string_view label) {
  const auto name = ticked(text_in(index, kind.name_member));
  std::string chosen(version);
  if (chosen.empty() && !label.empty() && label != latest_label) {
    chosen = text_in(object_in(index, "labels"), label);
    if (chosen.empty() && !is_prompt(kind))
      reject(fault::not_found, name + " has no label " + ticked(label));
  }
  if (chosen.empty())
    chosen = text_in(index, "latestVersion");
  if (chosen.empty())
    reject(fault::not_found, name + " has no version online");
  const auto* row = find_version(rows_of(index), chosen);
  if (!row)
    reject(fault::not_found, name + " has no version " + ticked(chosen));
  return *row;
}

bool is_served(const object& index, const object& row) {
  return flag_in(index, "enable", true) && text_in(row, "status") == "online";
}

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
  for (const auto& each : std::views::reverse(rows_of(index))) {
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
      reject(fault::invalid, ticked(file.name) + " appears twice");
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
      reject(fault::invalid, ticked(path) + " has the id of another file");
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
