#include "actors/core/model/catalog/lookups.hpp"

#include <array>
#include <utility>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/tables.hpp"

namespace muster::model::catalog {

namespace {

/// Has one row once the indexes are active: the number of the table in
/// `lookup_sources`, and the key at which the build continues.
constexpr table_id lookup_build_table{253};
constexpr std::string_view lookup_build_key = "cursor";
constexpr std::size_t lookup_build_bytes_max = 4U << 20U;

struct lookup_source {
  table_id table, index;
  std::vector<std::string> (*keys)(std::string_view key, std::string_view row);
};

template <class Table, auto Keys>
std::vector<std::string> keys_of_stored_row(std::string_view key,
                                            std::string_view row) {
  return Keys(key, Table::parse(row));
}

constexpr std::array lookup_sources{
    lookup_source{document_table::id, documents_by_field::id,
                  keys_of_stored_row<document_table, fields_of_document>},
    lookup_source{check_table::id, checks_by_service::id,
                  keys_of_stored_row<check_table, service_of_check>},
    lookup_source{service_table::id, services_by_port::id,
                  keys_of_stored_row<service_table, port_of_service>}};

struct lookup_cursor {
  std::uint64_t source = 0;
  std::string key;

  bool is_at_end() const { return source >= lookup_sources.size(); }
};

lookup_cursor read_lookup_cursor(const state_reader& state) {
  lookup_cursor out;
  const auto row = state.get(lookup_build_table, lookup_build_key);
  if (row && !key_codec::decode(*row, out.source, out.key))
    corrupt("the cursor of the catalog's index build does not parse");
  return out;
}

} // namespace

bool build_lookups(state_writer& state) {
  auto cursor = read_lookup_cursor(state);
  if (cursor.is_at_end())
    return true;
  std::size_t rows = 0;
  std::size_t bytes = 0;
  bool is_full = false;
  while (!is_full && !cursor.is_at_end()) {
    const auto& source = lookup_sources.at(cursor.source);
    const auto from = std::exchange(cursor.key, {});
    std::vector<std::pair<std::string, std::string>> entries;
    state.scan(source.table, from,
               [&](std::string_view key, std::string_view row) {
                 is_full = rows == lookup_build_rows_max
                           || bytes >= lookup_build_bytes_max;
                 if (is_full) {
                   cursor.key = key;
                   return false;
                 }
                 ++rows;
                 bytes += row.size();
                 for (auto& each : source.keys(key, row))
                   entries.emplace_back(std::move(each), key);
                 return true;
               });
    for (const auto& [key, row] : entries)
      state.put(source.index, key, row);
    if (!is_full)
      ++cursor.source;
  }
  state.put(lookup_build_table, lookup_build_key,
            key_codec::encode(cursor.source, cursor.key));
  return cursor.is_at_end();
}

bool are_lookups_active(const state_reader& state) {
  return state.get(lookup_build_table, lookup_build_key).has_value();
}

bool are_lookups_complete(const state_reader& state) {
  return read_lookup_cursor(state).is_at_end();
}

std::vector<std::string> fields_of_document(std::string_view key,
                                            const pb::DocumentRecord& record) {
  return field_keys(key, record.body(), index_place::tables);
}

std::vector<std::string> service_of_check(std::string_view key,
                                          const pb::CheckRecord& record) {
  if (record.service_id().empty())
    return {};
  return {on_host(record.host(), record.service_id()) + std::string(key)};
}

std::vector<std::string>
port_of_service(std::string_view key, const pb::HostedServiceRecord& record) {
  if (record.port() < first_sidecar_port)
    return {};
  return {port_on_host(record.host(), record.port()) + std::string(key)};
}

std::string port_on_host(std::string_view host, std::uint32_t port) {
  return key_codec::encode(lower(host), std::uint64_t{port});
}

} // namespace muster::model::catalog
