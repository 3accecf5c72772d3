#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/table.hpp"

/// The tables that Apollo's domains share. Key layouts are part of the disk
/// format. Names in keys are lowercase, because MySQL compares them without
/// regard to case.
namespace muster::model::apollo {

using key_codec::encode;
using index_keys = std::vector<std::string>;

/// Encodes only the parts that are set, so the result is a prefix of the keys
/// of everything below the place.
inline std::string key_of(const ap::Place& place) {
  auto key = encode(lower(place.app()));
  for (const auto* part : {&place.env(), &place.cluster(), &place.name()}) {
    if (part->empty())
      break;
    key_codec::append(key, lower(*part));
  }
  return key;
}
inline std::string app_key(std::string_view app) {
  return encode(lower(app));
}
inline std::string definition_key(std::string_view app, std::string_view name) {
  return encode(lower(app), lower(name));
}
/// The key of a row that belongs to a namespace. Scans return the newest first.
inline std::string newest_first(std::uint64_t namespace_id, std::uint64_t id) {
  return encode(namespace_id, ~id);
}

inline index_keys id_of_notice(std::string_view /*key*/,
                               const ap::Notice& row) {
  return {encode(row.id())};
}
using notices_by_id = lookup_index<table_id{161}, id_of_notice>;
using notices = table<notice_table, ap::Notice, notices_by_id>;

using apps = table<table_id{162}, ap::App>;

inline index_keys names_of_definition(std::string_view /*key*/,
                                      const ap::Definition& row) {
  if (row.is_public())
    return {encode("public", lower(row.name()))};
  return {encode("private", lower(row.name()), lower(row.app()))};
}
using definitions_by_name = lookup_index<table_id{164}, names_of_definition>;
using definitions = table<table_id{163}, ap::Definition, definitions_by_name>;

/// Branches have no row here.
using clusters = table<table_id{165}, ap::Cluster>;

inline index_keys uses_of_namespace(std::string_view key,
                                    const ap::Namespace& row) {
  index_keys keys{encode("id", row.id()),
                  encode("name", lower(row.place().name())) + std::string(key)};
  if (row.has_link())
    keys.push_back(encode("link") + std::string(key));
  return keys;
}
using namespace_index = lookup_index<table_id{167}, uses_of_namespace>;
using namespaces = table<table_id{166}, ap::Namespace, namespace_index>;

/// Key: the namespace's ID and the item's key. For a comment or a blank line,
/// the item's ID follows.
using items = table<table_id{168}, ap::Item>;
inline std::string item_key(std::uint64_t namespace_id, const ap::Item& row) {
  return row.key().empty() ? encode(namespace_id, "", row.id())
                           : encode(namespace_id, row.key());
}

/// Keys: `newest_first`.
using commits = table<table_id{169}, ap::Commit>;
using histories = table<table_id{170}, ap::History>;

inline index_keys names_of_release(std::string_view /*key*/,
                                   const ap::Release& row) {
  return {encode("id", row.id()), encode("key", row.namespace_id(), row.key())};
}
using release_index = lookup_index<table_id{172}, names_of_release>;
/// Key: `newest_first`, with the id of the main namespace or the branch.
using releases = table<table_id{171}, ap::Release, release_index>;

/// Key: application, environment (`key_of`), id.
using access_keys = table<table_id{173}, ap::AccessKey>;

/// Key: the environment; empty for the portal's.
using stored_settings = table<table_id{174}, ap::Settings>;

/// The last assigned ID of each kind.
inline constexpr table_id sequence_table{175};

/// All rows whose keys begin with `prefix`.
template <class Table>
auto rows_of(const state_reader& state, std::string_view prefix) {
  std::vector<typename Table::value_type> rows;
  scan_prefix(state, Table::id, prefix,
              [&](std::string_view /*key*/, std::string_view raw) {
                rows.push_back(Table::parse(raw));
                return true;
              });
  return rows;
}

/// Looks up a row by an index key.
template <class Table, class Index>
std::optional<typename Table::value_type> row_by(const state_reader& state,
                                                 std::string_view index_key) {
  const auto key = state.get(Index::id, index_key);
  return key ? Table::get(state, *key) : std::nullopt;
}

inline std::optional<ap::Definition>
public_definition(const state_reader& state, std::string_view name) {
  return row_by<definitions, definitions_by_name>(
      state, encode("public", lower(name)));
}

inline std::optional<ap::Release> release_with(const state_reader& state,
                                               std::uint64_t id) {
  return row_by<releases, release_index>(state, encode("id", id));
}

inline std::optional<ap::Release> current_release(const state_reader& state,
                                                  const ap::Namespace& of) {
  if (of.release() == 0)
    return std::nullopt;
  return releases::get(state, newest_first(of.id(), of.release()));
}

} // namespace muster::model::apollo
