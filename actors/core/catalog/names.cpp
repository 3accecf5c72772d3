#include "actors/core/catalog/names.hpp"

#include <algorithm>

#include <google/protobuf/struct.pb.h>
#include <google/protobuf/util/json_util.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"

namespace muster::catalog {

namespace {

constexpr std::string_view group_mark = "--";
constexpr std::string_view other_mark = "@@";

constexpr std::string_view list_blanks = " \t\r\n";

} // namespace

key_view parse_catalog_name(std::string_view name) noexcept {
  for (const auto mark : {other_mark, group_mark})
    if (const auto at = name.find(mark);
        at != std::string_view::npos && at != 0)
      return {public_namespace, name.substr(0, at),
              name.substr(at + mark.size())};
  return {public_namespace, default_group, name};
}

std::string name_in_catalog(const key_view& service) {
  if (service.group == default_group && !service.name.contains(group_mark))
    return std::string(service.name);
  return std::string(service.group).append(group_mark).append(service.name);
}

std::string host_name_of(std::string_view address) {
  std::string out(address);
  std::ranges::replace(out, '.', '-');
  std::ranges::replace(out, ':', '-');
  return out;
}

std::vector<std::string> read_tags(std::string_view list) {
  std::vector<std::string> out;
  list = ascii::trim(list, list_blanks);
  if (list.starts_with('[')) {
    google::protobuf::ListValue all;
    if (google::protobuf::util::JsonStringToMessage(std::string(list), &all)
            .ok())
      for (const auto& each : all.values())
        if (each.has_string_value())
          out.push_back(each.string_value());
    return out;
  }
  while (!list.empty())
    if (const auto tag = ascii::trim(take_until(list, ','), list_blanks);
        !tag.empty())
      out.emplace_back(tag);
  return out;
}

std::string write_tags(const std::vector<std::string>& tags) {
  std::string out;
  for (const auto& each : tags)
    out.append(out.empty() ? "" : ",").append(each);
  if (read_tags(out) == tags)
    return out;
  google::protobuf::ListValue all;
  for (const auto& each : tags)
    all.add_values()->set_string_value(each);
  std::string json;
  return google::protobuf::util::MessageToJsonString(all, &json).ok() ? json
                                                                      : out;
}

bool marks_copy(std::string_view key) noexcept {
  return key == "sourceClusterId" || key == "sync.instance.tag";
}

} // namespace muster::catalog
