#include "protocols/apis/apollo/items/archive.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "protocols/apis/apollo/items/texts.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/formats/zip.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo::itemwork {

namespace {

namespace json = boost::json;
namespace ap = pb::apollo;
using common::same_letters;
using model::apollo::env_named;
using model::apollo::format_of;
using model::apollo::is_name;
using model::apollo::lower;
using model::apollo::place_of;
using model::apollo::refuse;

constexpr const char* app_file = "app.metadata";
constexpr const char* definition_suffix = ".appnamespace.metadata";
constexpr const char* cluster_suffix = ".cluster.metadata";
constexpr std::string_view properties_suffix = ".properties";

using path = std::vector<std::string>;

/// Splits at any of the characters in `at`.
path split(std::string_view text, std::string_view at) {
  path parts;
  for (std::size_t from = 0; from <= text.size();) {
    const auto to = std::min(text.find_first_of(at, from), text.size());
    parts.emplace_back(text.substr(from, to - from));
    from = to + 1;
  }
  return parts;
}

/// An owner can be any text, but must unpack to exactly one folder.
std::string folder_of(std::string owner) {
  for (auto& c : owner)
    if (static_cast<unsigned char>(c) < ' '
        || std::string_view("/\\:").contains(c))
      c = '_';
  return owner.empty() || owner.front() == '.' ? "_" + owner : owner;
}

common::zip_entry file_of(const Piece& piece,
                          std::map<std::string, std::string>& owners) {
  const auto folder = [&](const std::string& app) {
    return owners[lower(app)] + app + "/";
  };
  if (piece.has_app()) {
    const auto& app = piece.app();
    owners[lower(app.app())] = folder_of(app.owner_name()) + "/";
    return {folder(app.app()) + app_file,
            json::serialize(json::object{{"appId", app.app()},
                                         {"name", app.name()},
                                         {"orgId", app.org_id()},
                                         {"orgName", app.org_name()},
                                         {"ownerName", app.owner_name()},
                                         {"ownerEmail", app.owner_email()}})};
  }
  if (piece.has_definition()) {
    const auto& one = piece.definition();
    return {one.app() + "+" + one.name() + definition_suffix,
            json::serialize(json::object{{"appId", one.app()},
                                         {"name", one.name()},
                                         {"format", one.format()},
                                         {"isPublic", one.is_public()},
                                         {"comment", one.comment()}})};
  }
  if (piece.has_cluster()) {
    const auto& at = piece.cluster().place();
    return {
        folder(at.app()) + at.env() + "/" + at.cluster() + cluster_suffix,
        json::serialize(json::object{{"appId", at.app()},
                                     {"name", at.cluster()},
                                     {"parentClusterId", 0},
                                     {"comment", piece.cluster().comment()}})};
  }
  const auto& at = piece.filled().place();
  return {folder(at.app()) + at.env() + "/" + at.app() + "+" + at.cluster()
              + "+" + file_name_of(at.name()),
          items_file(piece.filled())};
}

result<common::json_document> parse(std::string_view text) {
  if (!is_utf8(text))
    return refuse("it is not UTF-8");
  auto document = common::parse_json(text);
  if (!document)
    return refuse("it is not in Apollo's export format: "
                  + document.error().message);
  return document;
}

/// Reads an application, a definition or a cluster, depending on the file name.
result<Piece> read_metadata(const path& name, std::string_view content) {
  constexpr std::size_t bytes_max = std::size_t{64} << 10U;
  if (content.size() > bytes_max)
    return refuse("the metadata file is larger than 64 KiB");
  const auto document = parse(content);
  MUSTER_TRY(document);
  const auto text = [&](std::string_view member) {
    const auto* value = (*document)->find(member);
    return value == nullptr ? std::string() : std::string(value->text());
  };
  Piece out;
  const bool is_app = name.back() == app_file;
  if (!is_name(text("appId")) || (!is_app && !is_name(text("name"))))
    return refuse("its appId or name is missing or invalid");
  if (is_app) {
    auto& app = *out.mutable_app();
    app.set_app(text("appId"));
    app.set_name(text("name"));
    app.set_org_id(text("orgId"));
    app.set_org_name(text("orgName"));
    app.set_owner_name(text("ownerName"));
    app.set_owner_email(text("ownerEmail"));
  } else if (name.size() == 1) {
    auto& one = *out.mutable_definition();
    one.set_app(text("appId"));
    one.set_name(text("name"));
    one.set_format(text("format").empty() ? std::string(format_of(one.name()))
                                          : lower(text("format")));
    one.set_is_public(text("isPublic") == "true");
    one.set_comment(text("comment"));
  } else {
    *out.mutable_cluster()->mutable_place() =
        place_of(env_named(name[2]), text("appId"), text("name"));
    out.mutable_cluster()->set_comment(text("comment"));
  }
  return out;
}

/// `name` ends with the environment and `app+cluster+namespace.format`.
result<Piece> read_namespace(const path& name, std::string_view content) {
  auto parts = split(name.back(), "+");
  if (parts.size() != 3)
    return refuse("its name is not appId+cluster+namespace.format");
  auto& last = parts.back();
  if (lower(last).ends_with(properties_suffix))
    last.resize(last.size() - properties_suffix.size());
  else if (format_of(last) == "properties")
    return refuse("its extension is not a known format");
  if (!std::ranges::all_of(parts, is_name))
    return refuse("its name is not appId+cluster+namespace.format");
  return read_items_file(
      place_of(env_named(name[name.size() - 2]), parts[0], parts[1], last),
      content);
}

/// Files that get added when a folder is archived manually.
bool is_litter(const path& name) {
  return name.front() == "__MACOSX" || name.back().starts_with('.')
         || name.back() == "Thumbs.db";
}

/// `take` returns a file's piece, or `not_found` with the reason to skip it.
template <class Take>
result<archive> read_files(std::string_view zip, Take take) {
  auto files = common::read_zip(zip);
  MUSTER_TRY(files);
  constexpr std::size_t items_max = 1'000'000;
  std::size_t items = 0;
  archive out;
  std::set<std::string> places;
  for (auto& file : *files) {
    const auto name = split(file.name, "/\\");
    if (is_litter(name))
      continue;
    auto piece = take(name, std::exchange(file.content, {}));
    if (!piece && piece.error().code == errc::not_found) {
      out.left.push_back(file.name + ": " + piece.error().message);
      continue;
    }
    if (!piece)
      return refuse(file.name + ": " + piece.error().message);
    if (piece->has_filled()
        && !places.insert(model::apollo::key_of(piece->filled().place()))
                .second)
      return refuse(file.name + ": another file is for the same namespace");
    items += static_cast<std::size_t>(piece->filled().items_size());
    if (items > items_max)
      return refuse("the archive has more than a million items");
    piece->set_file(std::move(file.name));
    out.pieces.push_back(std::move(*piece));
  }
  if (out.pieces.empty())
    return refuse("The configuration to be imported is empty."
                  + (out.left.empty() ? "" : " " + out.left.front()));
  std::ranges::stable_sort(out.pieces, {}, &Piece::what_case);
  return out;
}

} // namespace

std::string file_name_of(const std::string& namespace_name) {
  return format_of(namespace_name) == "properties"
             ? namespace_name + std::string(properties_suffix)
             : namespace_name;
}

std::string items_file(const ap::items::Filled& filled) {
  json::array out;
  for (const auto& one : filled.items())
    out.push_back(json::object{{"key", one.key()},
                               {"type", one.type()},
                               {"value", one.value()},
                               {"comment", one.comment()},
                               {"lineNum", out.size() + 1}});
  return json::serialize(out);
}

result<Piece> read_items_file(const ap::Place& place, std::string_view text) {
  Piece out;
  *out.mutable_filled()->mutable_place() = place;
  // Apollo writes nothing for a file that has no content.
  if (common::blank(common::without_byte_order_mark(text)))
    return out;
  const auto document = parse(text);
  MUSTER_TRY(document);
  auto items = items_of_list(**document);
  MUSTER_TRY(items);
  MUSTER_TRY(check_contents(format_of(place.name()), *items, false));
  *out.mutable_filled()->mutable_items() = std::move(*items);
  return out;
}

result<std::string> write_archive(std::span<const Piece> pieces) {
  std::map<std::string, std::string> owners;
  std::vector<common::zip_entry> files;
  files.reserve(pieces.size());
  for (const auto& piece : pieces)
    files.push_back(file_of(piece, owners));
  return common::write_zip(files);
}

result<archive> read_archive(std::string_view zip,
                             std::span<const std::string> envs) {
  return read_files(
      zip, [&](const path& name, const std::string& content) -> result<Piece> {
        if ((name.size() == 1 && name.back().ends_with(definition_suffix))
            || (name.size() == 3 && name.back() == app_file))
          return read_metadata(name, content);
        if (name.size() != 4 || name.back() == app_file)
          return fail(errc::not_found,
                      "the path does not match the layout of a full export");
        if (std::ranges::find(envs, env_named(name[2])) == envs.end())
          return fail(errc::not_found, "its environment is not listed in envs");
        return name.back().ends_with(cluster_suffix)
                   ? read_metadata(name, content)
                   : read_namespace(name, content);
      });
}

result<archive> read_archive(std::string_view zip, const ap::Place& cluster) {
  return read_files(
      zip, [&](const path& name, const std::string& content) -> result<Piece> {
        if (name.size() != 3)
          return refuse("Invalid file path in ZIP.");
        auto piece = read_namespace(name, content);
        MUSTER_TRY(piece);
        const auto& at = piece->filled().place();
        if (!same_letters(at.app(), cluster.app()) || at.env() != cluster.env()
            || !same_letters(at.cluster(), cluster.cluster()))
          return refuse("The content of the file to be imported is incorrect. "
                        "It is of another application, environment or cluster");
        return piece;
      });
}

} // namespace muster::apollo::itemwork
