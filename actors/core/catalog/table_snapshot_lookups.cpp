// The lookups of the catalog's snapshot that use its secondary indexes.
#include <string>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/model/table.hpp"

namespace muster::catalog {

namespace {

template <class Visit>
void visit_index(const named_set<index_entry>& index, const std::string& prefix,
                 const Visit& visit) {
  index.visit(prefix, [&](const index_entry& one) {
    return one.name.starts_with(prefix) && visit(one);
  });
}

} // namespace

void table_snapshot::visit_hosts(const std::string& prefix,
                                 const visitor<host>& visit) const {
  visit_index(host_index_, prefix, [&](const index_entry& one) {
    const auto on = find_host(one.row);
    return !on || visit(*on);
  });
}

void table_snapshot::visit_instances(const std::string& prefix,
                                     const visitor<instance>& visit) const {
  visit_index(host_index_, prefix, [&](const index_entry& one) {
    const auto on = find_host(one.row);
    if (!on)
      return true;
    const auto of = find_service(on->services.at(one.id)->name());
    return visit(*of->lower_bound(one.row, one.id));
  });
}

void table_snapshot::hosts_by_id(std::string_view prefix,
                                 const visitor<host>& visit) const {
  visit_hosts(key_codec::encode(index_by::host_id).append(prefix),
              [&](const host& one) {
                return !one.record->id().starts_with(prefix) || visit(one);
              });
}

void table_snapshot::hosts_at(std::string_view address,
                              const visitor<host>& visit) const {
  visit_hosts(key_codec::encode(index_by::host_address, address), visit);
}

void table_snapshot::hosts_with_agent_service(
    std::string_view id, const visitor<host>& visit) const {
  visit_hosts(key_codec::encode(index_by::agent_service, id), visit);
}

void table_snapshot::hosts_with_agent_check(std::string_view id,
                                            const visitor<host>& visit) const {
  visit_hosts(key_codec::encode(index_by::agent_check, id), visit);
}

void table_snapshot::instances_at(std::string_view address,
                                  const visitor<instance>& visit) const {
  visit_instances(key_codec::encode(index_by::address, address), visit);
}

void table_snapshot::instances_at(std::string_view address,
                                  std::string_view name, std::string_view id,
                                  const visitor<instance>& visit) const {
  visit_instances(key_codec::encode(index_by::address, address,
                                    model::catalog::lower(name), id),
                  visit);
}

void table_snapshot::instances_in_mesh(std::string_view name,
                                       const visitor<instance>& visit) const {
  visit_instances(
      key_codec::encode(index_by::mesh_name, model::catalog::lower(name)),
      visit);
}

std::vector<std::string>
table_snapshot::sidecars_of(std::string_view host_name,
                            std::string_view id) const {
  std::vector<std::string> out;
  visit_index(host_index_,
              key_codec::encode(index_by::sidecar,
                                model::catalog::lower(host_name), id),
              [&](const index_entry& one) {
                out.push_back(one.id);
                return true;
              });
  return out;
}

void table_snapshot::sessions_on(std::string_view host_name,
                                 const visitor<session>& visit) const {
  visit_index(
      row_index_,
      key_codec::encode(index_by::session_host,
                        model::catalog::lower(host_name)),
      [&](const index_entry& one) { return visit(*sessions_.find(one.row)); });
}

bool table_snapshot::has_session_with(std::string_view host_name,
                                      std::string_view check_id) const {
  return row_index_.count_below(
             key_codec::encode(index_by::session_check,
                               model::catalog::lower(host_name), check_id))
         != 0;
}

std::vector<const document*>
table_snapshot::documents_with(std::string_view kind, std::string_view field,
                               std::string_view value) const {
  std::vector<const document*> out;
  visit_index(row_index_,
              key_codec::encode(index_by::field, kind, field,
                                model::catalog::lower(value)),
              [&](const index_entry& one) {
                out.push_back(documents_.find(one.row).get());
                return true;
              });
  return out;
}

void table_snapshot::documents_by(std::string_view kind, std::string_view field,
                                  const visitor<document>& visit) const {
  visit_index(
      row_index_, key_codec::encode(index_by::field, kind, field),
      [&](const index_entry& one) { return visit(*documents_.find(one.row)); });
}

const document* table_snapshot::longest_prefix(std::string_view kind,
                                               std::string_view field,
                                               std::string_view text) const {
  constexpr std::size_t terminator_bytes = 2;
  const document* out = nullptr;
  for (std::size_t size = 0; size <= text.size(); ++size) {
    const auto prefix = text.substr(0, size);
    auto key = key_codec::encode(index_by::field, kind, field,
                                 model::catalog::lower(prefix));
    key.resize(key.size() - terminator_bytes);
    if (row_index_.count_below(key) == 0) // no value is so long
      break;
    if (const auto found = documents_with(kind, field, prefix); !found.empty())
      out = found.front();
  }
  return out;
}

} // namespace muster::catalog
