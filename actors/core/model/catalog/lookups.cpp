#include "actors/core/model/catalog/lookups.hpp"

#include <array>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/index_build.hpp"

namespace muster::model::catalog {

namespace {

template <class Table, class Index, auto Keys>
void add_lookups(state_writer& state, std::string_view key,
                 std::string_view row) {
  for (const auto& each : Keys(key, Table::parse(row)))
    state.put(Index::id, each, key);
}

constexpr std::array lookup_sources{
    index_source{
        document_table::id,
        add_lookups<document_table, documents_by_field, fields_of_document>},
    index_source{check_table::id,
                 add_lookups<check_table, checks_by_service, service_of_check>},
    index_source{
        service_table::id,
        add_lookups<service_table, services_by_port, port_of_service>}};
constexpr index_build lookup_build{table_id{253}, lookup_sources};

} // namespace

bool build_lookups(state_writer& state) {
  return lookup_build.advance(state);
}

bool are_lookups_active(const state_reader& state) {
  return lookup_build.is_active(state);
}

bool are_lookups_complete(const state_reader& state) {
  return lookup_build.is_complete(state);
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
