#include "protocols/apis/nacos/http/transfer/archive.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <map>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/formats/yaml_reader.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::nacos::transfer {

namespace {

using common::blank;
using common::trim;
using common::yaml_reader;
using common::zip_entry;

constexpr std::string_view lines_name = ".meta.yml";
constexpr std::string_view yaml_name = ".metadata.yml";
constexpr const char* app_suffix = ".app";
constexpr const char* key_suffix = ".encryptedDataKey";

std::unexpected<error> bad_line(std::string_view file, std::size_t line,
                                const std::string& cause) {
  return fail(errc::invalid_argument, std::string{file} + ", line "
                                          + std::to_string(line) + ": "
                                          + cause);
}

// -- names --------------------------------------------------------------------

std::string_view last_part(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

/// Whether a file or folder with this name stays inside the target folder.
bool is_plain_part(std::string_view name) {
  return !name.empty() && name != "." && name != ".."
         && name.find_first_of("/\\") == name.npos;
}

/// `.` and `..` are valid names of groups and configs, but not of files. No
/// valid name contains `%`, so the escaped forms are unambiguous.
std::string escape_dots(const std::string& name) {
  return name == "." ? "%2E" : name == ".." ? "%2E%2E" : name;
}

std::string unescape_dots(const std::string& name) {
  return name == "%2E" ? "." : name == "%2E%2E" ? ".." : name;
}

bool is_litter(const zip_entry& file) {
  constexpr std::string_view apple_double{"\0\5\26\7", 4};
  const auto name = last_part(file.name);
  return file.name.starts_with("__MACOSX/") || name == ".DS_Store"
         || name == "Thumbs.db"
         || (name == "desktop.ini" && !is_utf8(file.content))
         || (name.starts_with("._") && file.content.starts_with(apple_double));
}

std::ptrdiff_t depth_of(const zip_entry& file) {
  return std::ranges::count(file.name, '/');
}

/// Returns the first metadata file at the smallest depth, or null.
const zip_entry* find_metadata(const std::vector<zip_entry>& files) {
  const zip_entry* found = nullptr;
  for (const auto& file : files) {
    const auto name = last_part(file.name);
    if ((name == lines_name || name == yaml_name)
        && (found == nullptr || depth_of(file) < depth_of(*found)))
      found = &file;
  }
  return found;
}

/// For an archive without metadata, returns the folder that wraps everything,
/// provided that it contains only folders.
std::string wrapper_of(const std::vector<zip_entry>& files) {
  std::string folder;
  for (const auto& file : files) {
    if (is_litter(file))
      continue;
    const auto first = file.name.substr(0, file.name.find('/'));
    if (folder.empty())
      folder = first;
    if (first != folder || !is_plain_part(first) || depth_of(file) < 2)
      return {};
  }
  return folder + '/';
}

/// Returns the config, without content, that a file under `root` represents.
std::optional<transfer_item> named_by(std::string_view path,
                                      std::string_view root) {
  if (!path.starts_with(root))
    return std::nullopt;
  path.remove_prefix(root.size());
  const auto slash = path.find('/');
  if (slash == path.npos)
    return std::nullopt;
  transfer_item out;
  out.group = path.substr(0, slash);
  out.data_id = path.substr(slash + 1);
  if (!is_plain_part(out.group) || !is_plain_part(out.data_id))
    return std::nullopt;
  out.group = unescape_dots(out.group);
  out.data_id = unescape_dots(out.data_id);
  return out;
}

// -- .meta.yml ----------------------------------------------------------------

using line_values = std::map<std::string, std::string>;

std::string line_key(const transfer_item& of) {
  auto name = of.data_id;
  if (const auto dot = name.rfind('.'); dot != name.npos)
    name[dot] = '~';
  return of.group + '.' + name;
}

result<line_values> read_lines(std::string_view text) {
  line_values out;
  text = common::without_byte_order_mark(text);
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    text.remove_prefix(text.starts_with("\r\n") ? 2 : text.empty() ? 0 : 1);
    if (blank(line))
      continue;
    if (!is_utf8(line) || line.contains('\0'))
      return bad_line(lines_name, number, "not UTF-8");
    if (std::ranges::count(line, '=') != 1)
      return bad_line(lines_name, number, "needs exactly one '='");
    if (out.size() == 2 * configs_max)
      return bad_line(lines_name, number, "too many lines");
    const auto sign = line.find('=');
    out[std::string{trim(line.substr(0, sign))}] = trim(line.substr(sign + 1));
  }
  return out;
}

result<std::string> write_lines(const std::vector<transfer_item>& all) {
  std::string out;
  line_values written;
  for (const auto& one : all) {
    const auto key = line_key(one);
    const auto app = one.app_name.value_or("");
    std::string lines;
    if (!app.empty())
      lines += key + app_suffix + '=' + app + "\r\n";
    // Base64 contains '=', which Nacos accepts only once per line.
    if (!one.encrypted_data_key.empty())
      lines += key + key_suffix + '='
               + common::url_encode(one.encrypted_data_key) + "\r\n";
    // `a.b/c.d` and `a/b.c.d` have the same key.
    if (written.emplace(key, lines).first->second != lines
        || app.find_first_of("=\r\n") != app.npos || one.data_id == lines_name
        || one.data_id == yaml_name || is_litter({one.path(), {}}))
      return fail(
          errc::invalid_argument,
          one.path()
              + " cannot be stored in the older export format; use exportV2");
    out += lines;
  }
  return out;
}

result<transfer_batch> unpack_by_lines(std::vector<zip_entry>& files,
                                       std::string_view root,
                                       std::string_view text) {
  const auto values = read_lines(text);
  MUSTER_TRY(values);
  transfer_batch out;
  for (auto& file : files) {
    if (is_litter(file))
      continue;
    auto one = named_by(file.name, root);
    if (!one) {
      out.unrecognized.push_back(file.name);
      continue;
    }
    const auto key = line_key(*one);
    if (const auto it = values->find(key + app_suffix); it != values->end())
      one->app_name = it->second;
    if (const auto it = values->find(key + key_suffix); it != values->end())
      one->encrypted_data_key = common::url_decode(it->second);
    one->type = type_by_extension(one->data_id);
    one->content = std::move(file.content);
    out.configs.push_back(std::move(*one));
  }
  return out;
}

// -- .metadata.yml ------------------------------------------------------------

/// Unknown members, which other versions may write, are ignored.
void set_member(transfer_item& to, std::string_view name,
                std::string_view value) {
  if (name == "group")
    to.group = value;
  else if (name == "dataId")
    to.data_id = value;
  else if (name == "type")
    to.type = value;
  else if (name == "appName")
    to.app_name = value;
  else if (name == "configTags")
    to.tags = value;
  else if (name == "desc")
    to.details[model::description_field] = value;
  else if (name == "encryptedDataKey")
    to.encrypted_data_key = value;
}

/// Also accepts spellings such as `YAML` and `yml`.
std::optional<std::string_view> known_type(const std::string& word) {
  if (word == "unset")
    return "unset";
  const auto meant = type_by_extension('.' + word);
  if (meant == "text" && !common::same_letters(word, meant) && word != "txt")
    return std::nullopt;
  return meant;
}

bool is_null(const yaml_reader& in) {
  const auto text = in.scalar();
  return in.event().data.scalar.style == YAML_PLAIN_SCALAR_STYLE
         && (text.empty() || text == "~" || common::same_letters(text, "null"));
}

/// The reader must be at the start of a mapping.
result<transfer_item> read_item(yaml_reader& in) {
  const auto first_line = in.line();
  transfer_item out;
  while (in.next() == YAML_SCALAR_EVENT) {
    const std::string name{in.scalar()};
    if (in.next() != YAML_SCALAR_EVENT)
      break;
    if (!is_null(in))
      set_member(out, name, in.scalar());
  }
  if (in.event().type != YAML_MAPPING_END_EVENT)
    return bad_line(yaml_name, in.line(), "expected a string");
  if (blank(out.group) || blank(out.data_id) || blank(out.type))
    return bad_line(yaml_name, first_line, "needs dataId, group and type");
  const auto type = known_type(out.type);
  if (!type)
    return bad_line(yaml_name, first_line, "unknown type '" + out.type + "'");
  out.type = *type;
  return out;
}

/// Returns the metadata entries by path.
result<std::map<std::string, transfer_item>> read_yaml(std::string_view text) {
  if (const auto fault = check_syntax(common::syntax::yaml, text))
    return bad_line(yaml_name, fault->line, fault->cause);
  yaml_reader in(text);
  const auto other_shape = [&in] {
    return bad_line(yaml_name, in.line(),
                    "only 'metadata:' with a list of mappings is expected");
  };
  for (const auto expected :
       {YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT,
        YAML_MAPPING_START_EVENT, YAML_SCALAR_EVENT})
    if (in.next() != expected)
      return other_shape();
  if (in.scalar() != "metadata" || in.next() != YAML_SEQUENCE_START_EVENT)
    return other_shape();
  std::map<std::string, transfer_item> items;
  while (in.next() == YAML_MAPPING_START_EVENT) {
    const auto line = in.line();
    auto item = read_item(in);
    MUSTER_TRY(item);
    const auto path = item->path();
    if (!items.emplace(path, std::move(*item)).second)
      return bad_line(yaml_name, line, path + " is listed twice");
    if (items.size() > configs_max)
      return bad_line(yaml_name, line, "too many configs");
  }
  if (in.event().type != YAML_SEQUENCE_END_EVENT)
    return other_shape();
  return items;
}

/// Whether every YAML parser reads the unquoted text as this string.
bool needs_no_quotes(std::string_view text) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view others = "0123456789_-.,";
  for (const auto* word :
       {"", "null", "true", "false", "yes", "no", "on", "off", "y", "n"})
    if (common::same_letters(text, word))
      return false;
  const auto is_letter = [&](char c) {
    return letters.contains(common::to_lower(c));
  };
  return is_letter(text.front()) && std::ranges::all_of(text, [&](char c) {
           return is_letter(c) || others.contains(c);
         });
}

/// Plain words and empty strings are written as in Nacos' exports.
std::string yaml_scalar(std::string_view text) {
  if (text.empty())
    return "''";
  if (needs_no_quotes(text))
    return std::string{text};
  const auto whole = to_utf8(text);
  std::string out = "\"";
  for (std::string_view rest = whole; !rest.empty();) {
    const auto [code, length] = first_code_point(rest);
    if (code < ' ' || (code >= 0x7F && code < 0xA0) || code == 0x2028
        || code == 0x2029 || code == 0xFEFF || code == 0xFFFE
        || code == 0xFFFF) {
      std::array<char, 12> escape{};
      std::snprintf(escape.data(), escape.size(), "\\u%04X",
                    static_cast<unsigned>(code));
      out += escape.data();
    } else {
      out += code == '"' || code == '\\' ? "\\" : "";
      out += rest.substr(0, length);
    }
    rest.remove_prefix(length);
  }
  return out + '"';
}

std::string write_yaml(const std::vector<transfer_item>& all) {
  std::string out = all.empty() ? "metadata: []\n" : "metadata:\n";
  const auto member = [&out](const char* name, std::string_view value) {
    if (!value.empty())
      out.append("  ").append(name).append(": " + yaml_scalar(value) + '\n');
  };
  for (const auto& one : all) {
    out += "- appName: " + yaml_scalar(one.app_name.value_or("")) + '\n';
    member("configTags", one.tags.value_or(""));
    member("dataId", one.data_id);
    member("desc", one.details[model::description_field]);
    member("encryptedDataKey", one.encrypted_data_key);
    member("group", one.group);
    member("type", known_type(one.type).value_or("text"));
  }
  return out;
}

result<transfer_batch> unpack_by_yaml(std::vector<zip_entry>& files,
                                      std::string_view root,
                                      std::string_view text) {
  auto items = read_yaml(text);
  MUSTER_TRY(items);
  transfer_batch out;
  for (auto& file : files) {
    const auto named = named_by(file.name, root);
    const auto item = named ? items->find(named->path()) : items->end();
    if (item != items->end()) {
      item->second.content = std::move(file.content);
      out.configs.push_back(std::move(item->second));
      items->erase(item);
    } else if (!is_litter(file)) {
      out.unrecognized.push_back(file.name);
    }
  }
  for (const auto& without_file : *items)
    out.unrecognized.push_back(without_file.first);
  return out;
}

} // namespace

result<transfer_batch> unpack(std::vector<zip_entry> files) {
  const auto* found = find_metadata(files);
  if (found == nullptr)
    return unpack_by_lines(files, wrapper_of(files), {});
  const auto place = files.begin() + (found - files.data());
  const auto metadata = std::move(*place);
  files.erase(place);
  const auto name = last_part(metadata.name);
  const auto root = metadata.name.substr(0, metadata.name.size() - name.size());
  return name == yaml_name ? unpack_by_yaml(files, root, metadata.content)
                           : unpack_by_lines(files, root, metadata.content);
}

result<std::vector<zip_entry>> pack(std::vector<transfer_item> all,
                                    metadata_form as) {
  const auto is_yaml = as == metadata_form::yaml;
  auto metadata =
      is_yaml ? result<std::string>{write_yaml(all)} : write_lines(all);
  MUSTER_TRY(metadata);
  std::vector<zip_entry> files;
  for (auto& one : all) {
    auto path = escape_dots(one.group);
    const auto file = escape_dots(one.data_id);
    if (!is_plain_part(path) || !is_plain_part(file))
      return fail(errc::invalid_argument,
                  one.path() + " cannot be the name of a file in an archive");
    path.append("/").append(file);
    files.push_back({std::move(path), std::move(one.content)});
  }
  if (!metadata->empty())
    files.push_back(
        {std::string{is_yaml ? yaml_name : lines_name}, std::move(*metadata)});
  return files;
}

} // namespace muster::nacos::transfer
