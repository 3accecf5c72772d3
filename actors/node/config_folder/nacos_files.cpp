#include "actors/node/config_folder/nacos_files.hpp"

#include <set>

#include "actors/core/base/ascii.hpp"

namespace muster::config_folder {

namespace {

void describe(const json::value& side, nacos_file& to) {
  static const std::set<std::string> types{"text", "json",       "yaml", "xml",
                                           "toml", "properties", "html"};
  allow_only(side, "an options file",
             {"type", "description", "app", "tags", "verbatim"});
  for (const auto& [ours, theirs] : {std::pair{"type", "type"},
                                     {"description", "desc"},
                                     {"app", "appName"},
                                     {"tags", "configTags"}}) {
    if (!side.get_object().contains(ours))
      continue;
    const auto& given = value_at(side, ours);
    auto& value = to.metadata[theirs] =
        given.is_array() ? "" : stringify(given);
    for (const auto& each : items_at(given))
      value.append(value.empty() ? "" : ",").append(stringify(each));
  }
  if (const auto type = to.metadata.find("type"); type != to.metadata.end()) {
    const auto word = ascii::lower(type->second);
    type->second = word == "yml" ? "yaml" : word;
    if (!types.contains(type->second))
      refuse("type must be text, json, yaml, xml, toml, properties or html");
  }
}

bool is_blank(const std::string& text) {
  return text.find_first_not_of(" \t\r\n") == std::string::npos;
}

nacos_file named_after(const std::filesystem::path& file) {
  const std::vector<std::string> parts(file.begin(), file.end());
  return {parts[0], parts[1], parts[2], {}, {}};
}

} // namespace

std::vector<nacos_file> read_nacos_file(file_tree& tree,
                                        const std::filesystem::path& file) {
  std::vector<nacos_file> out;
  auto config = named_after(file);
  bool is_verbatim = false;
  try {
    tree.read_side_file(file, [&](const json::value& side) {
      describe(side, config);
      is_verbatim = optional_bool_at(side, "verbatim").value_or(false);
    });
  } catch (const stop& fault) {
    tree.tolerate(fault.why.message, "the file is read as a config");
    config.metadata.clear();
    for (const auto& side : tree.side_files_of(file))
      out.emplace_back(named_after(side)).content = tree.text_in(side);
  }
  config.content = tree.text_in(file, is_verbatim);
  if (is_blank(config.content)) {
    const auto fault = file.string() + ": a config cannot be empty";
    config.content = tree.text_in(file, true);
    if (is_blank(config.content))
      refuse(fault);
    tree.tolerate(fault, "its byte order mark is kept");
  }
  out.push_back(std::move(config));
  return out;
}

} // namespace muster::config_folder
