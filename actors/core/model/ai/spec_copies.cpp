#include "actors/core/model/ai/spec_copies.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/text.hpp"

/// Parts are named `<name>/<version>/<dataId>`, and the pointer is `<name>/`.
namespace muster::model::ai::spec_copies {

namespace {

constexpr std::string_view encoded_mark = "enc.";
/// Name and version must fit, hex-encoded, into a group's 128 characters.
constexpr std::size_t name_and_version_max = 53;
/// The limit covers all versions, because one change may remove them all.
constexpr std::size_t copies_max = 5000;

std::string encoded(std::string_view text) {
  return std::string(encoded_mark).append(to_hex(text));
}

std::size_t count_of(const object& row) {
  const auto count = parse_number<std::size_t>(text_in(row, "files"));
  return std::min(count.value_or(0), copies_max);
}

std::string data_id_of(std::size_t number) {
  if (number == 0)
    return std::string(manifest_name);
  return std::string("resource_")
      .append(std::to_string(number))
      .append(".json");
}

value& copy_at(change& next, const object& row, std::size_t number) {
  return next.parts[text_in(next.index, "name") + '/' + text_in(row, "version")
                    + '/' + data_id_of(number)];
}

void check_room(const object& index, const object& row) {
  const auto name = text_in(index, "name");
  if (name.starts_with(encoded_mark)) // it could alias another spec's group
    reject(fault::invalid, "an agent spec's name must not start with `enc.`");
  if (name.size() + text_in(row, "version").size() > name_and_version_max)
    reject(fault::invalid, "an agent spec's name and version have at most "
                               + std::to_string(name_and_version_max)
                               + " characters together");
  std::size_t total = 0;
  for (const auto& each : array_in(index, "versionDetails"))
    total += count_of(object_of(each));
  if (total > copies_max)
    reject(fault::invalid, "the versions of an agent spec have at most "
                               + std::to_string(copies_max) + " files in all");
}

} // namespace

part_place place_of(std::string_view part) {
  const auto first = part.find('/');
  const auto last = part.rfind('/');
  if (first == std::string_view::npos)
    return {"nacos-ai-agentspec-version", std::string(part)};
  const std::string prefix = "agentspec__";
  const std::string name(part.substr(0, first));
  if (first == last)
    return {prefix + (name.contains("__") ? encoded(name) : name),
            "agentspec_index.json"};
  const auto version = part.substr(first + 1, last - first - 1);
  return {prefix + encoded(name) + "__" + encoded(version),
          std::string(part.substr(last + 1))};
}

std::string resource_id(const object& resource) {
  auto out = text_in(resource, "type");
  std::ranges::replace(out, '/', '.');
  if (!out.empty())
    out += '_';
  const auto name = text_in(resource, "name");
  const auto dot = name.rfind('.');
  const auto ending = name.substr(dot + 1);
  if (dot == std::string::npos || dot == 0 || ending.empty()
      || !ascii::is_made_of(ending, ""))
    return out + name;
  return out.append(name, 0, dot).append("__").append(ending);
}

void put(change& next, object& row, const object& content) {
  drop(next, row);
  const object manifest{{"name", manifest_name},
                        {"content", text_in(content, "content")}};
  copy_at(next, row, 0) = stored_json(manifest);
  std::size_t count = 1;
  for (const auto& each : object_in(content, "resource"))
    copy_at(next, row, count++) = stored_json(each.value());
  row["files"] = static_cast<std::int64_t>(count);
  check_room(next.index, row);
}

void drop(change& next, const object& row) {
  for (std::size_t i = 0; i < count_of(row); ++i)
    copy_at(next, row, i) = nullptr;
}

void point(change& next, const object* row) {
  // The pointer is written first, because the SDK silently skips missing files.
  object parts;
  auto& part = parts[text_in(next.index, "name") + '/'];
  if (row) {
    object pointer;
    copy_members(pointer, *row, {"version"});
    for (std::size_t i = 0; i < count_of(*row); ++i)
      array_at(pointer, "files").emplace_back(data_id_of(i));
    part = stored_json(pointer);
  }
  for (auto& other : next.parts)
    parts[other.key()] = std::move(other.value());
  next.parts = std::move(parts);
}

} // namespace muster::model::ai::spec_copies
