#include "actors/core/model/ai/asset.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/ai/spec_copies.hpp"

namespace muster::model::ai::asset {

namespace {

constexpr std::size_t labels_max = 64;
constexpr std::size_t remark_bytes_max = 4096;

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
    reject(fault::not_found, in_backticks(name_) + " has no draft");
  return version;
}

void editor::store(const std::string& version, object content) {
  content[kind_.name_member] = name_;
  content["version"] = version;
  check_remark("commitMsg", text_in(content, "commitMsg"));
  if (!is_prompt(kind_))
    describe(text_in(content, "description"));
  const auto text = stored_json(content);
  auto& row = row_of(version);
  copy_members(row, content, {"commitMsg", "description"});
  row["srcUser"] = user_;
  row["gmtModified"] = now_ms_;
  row["md5"] = plain_md5_hex(text);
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
    reject(fault::conflict, in_backticks(name_) + " has version "
                                + in_backticks(version) + " already");
  auto& row = version_row(array_at(next_.index, "versionDetails"), version);
  row["status"] = "draft";
  row["createTime"] = now_ms_;
  store(version, std::move(content));
}

std::string editor::add_draft(std::string version, object content) {
  if (!draft().empty())
    reject(fault::conflict,
           in_backticks(name_) + " has a draft already: " + draft());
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
    reject(fault::invalid,
           "version " + in_backticks(version) + " is not a draft");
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
    reject(fault::invalid,
           "version " + in_backticks(version) + " was not submitted");
  row["status"] = online ? "online" : "offline";
}

void editor::bind(std::string_view label, const std::string& version) {
  check_word("label", label, 64, "._-");
  const auto status = text_in(row_of(version), "status");
  if (status == "draft" || (label == latest_label && status != "online"))
    reject(fault::invalid,
           "version " + in_backticks(version) + " is not online");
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
  object_at(next_.index, "labels").stable_erase(label);
}

void editor::replace_labels(const object& labels) {
  next_.index.stable_erase("labels");
  for (const auto& label : labels)
    bind(label.key(), text_in(labels, label.key()));
}

void editor::describe(std::string_view description) {
  check_remark("description", description);
  next_.index["description"] = description;
}

void editor::tag(array tags) {
  next_.index["bizTags"] = std::move(tags);
}

void editor::enable(bool enabled) {
  next_.index["enable"] = enabled;
}

void editor::set_private(bool is_private) {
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
    index.stable_erase("latestVersion");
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
      part = stored_json(descriptor);
  }
  return std::move(next_);
}

const object& choose(const layout& kind, const object& index,
                     std::string_view version, std::string_view label) {
  const auto name = in_backticks(text_in(index, kind.name_member));
  std::string chosen(version);
  if (chosen.empty() && !label.empty() && label != latest_label) {
    chosen = text_in(object_in(index, "labels"), label);
    if (chosen.empty() && !is_prompt(kind))
      reject(fault::not_found, name + " has no label " + in_backticks(label));
  }
  if (chosen.empty())
    chosen = text_in(index, "latestVersion");
  if (chosen.empty())
    reject(fault::not_found, name + " has no version online");
  const auto* row = find_version(rows_of(index), chosen);
  if (!row)
    reject(fault::not_found, name + " has no version " + in_backticks(chosen));
  return *row;
}

bool is_served(const object& index, const object& row) {
  return flag_in(index, "enable", true) && text_in(row, "status") == "online";
}

std::vector<std::string> versions_with(const object& index,
                                       std::string_view status) {
  std::vector<std::string> out;
  for (const auto& row : rows_of(index))
    if (text_in(object_of(row), "status") == status)
      out.push_back(text_in(object_of(row), "version"));
  return out;
}

void check_remark(std::string_view subject, std::string_view text) {
  if (text.size() > remark_bytes_max)
    reject(fault::invalid, in_backticks(subject) + " has more than "
                               + std::to_string(remark_bytes_max) + " bytes");
}

bool is_visible(const object& index, std::string_view user, bool is_admin) {
  return !flag_in(index, "private") || is_admin
         || (!user.empty() && user == text_in(index, "owner"));
}

void check_access(const layout& kind, const object& index,
                  std::string_view name, std::string_view user, bool is_admin,
                  bool is_required) {
  const auto* bundle = is_spec(kind) ? "AgentSpec " : "Skill ";
  if (index.empty() && is_required)
    reject(fault::not_found, (is_prompt(kind) ? "Prompt " : bundle)
                                 + in_backticks(name) + " not found");
  if (!is_visible(index, user, is_admin))
    reject(fault::denied, in_backticks(name) + " is private");
}

} // namespace muster::model::ai::asset
