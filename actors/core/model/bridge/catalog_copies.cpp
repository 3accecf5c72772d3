#include "actors/core/model/bridge/catalog_copies.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/model/catalog/hosts.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/naming/bridged.hpp"

namespace muster::model::bridged {

namespace {

class copy_writer {
public:
  copy_writer(const apply_step& step, const std::string& bridge_id)
      : step_(step),
        source_(std::string(naming::bridge_source_prefix) + bridge_id) {}

  void replace(const pb::bridge::Change::CatalogCopies::Service& wanted) {
    std::set<std::string> written;
    for (const auto& bytes : wanted.registrations())
      if (pb::Registration copy; copy.ParseFromString(bytes)
                                 && copy.services_size() == 1
                                 && copy.checks_size() == 1)
        if (auto key = put(copy))
          written.insert(std::move(*key));
    for (const auto& key :
         values_below(step_.state, catalog::services_by_name::id,
                      key_codec::encode(catalog::lower(wanted.name())))) {
      const auto stored = catalog::service_table::get(step_.state, key);
      if (!stored || stored->name() != wanted.name() || written.contains(key))
        continue;
      if (is_copy(*stored)) {
        catalog::erase_service(step_, stored->host(), stored->id());
        catalog::erase_host_if_unused(step_, stored->host());
      } else if (!stored->meta().contains(std::string(source_key))) {
        // A registration with the ID of a copy has replaced that.
        catalog::erase_check(step_, stored->host(),
                             std::string(copy_check_prefix) + stored->id());
      }
    }
  }

private:
  bool is_copy(const pb::HostedServiceRecord& service) const {
    const auto mark = service.meta().find(std::string(source_key));
    return mark != service.meta().end() && mark->second == source_;
  }

  bool has_only_copies(const pb::HostRecord& host) const {
    const auto rows =
        values_below(step_.state, catalog::service_table::id,
                     key_codec::encode(catalog::lower(host.name())));
    return host.is_implicit() && !rows.empty()
           && std::ranges::all_of(rows, [this](const std::string& row) {
                return is_copy(catalog::service_table::parse(row));
              });
  }

  /// Returns whether the node now exists with that address.
  bool provide_host(const std::string& name, const std::string& address) {
    const auto stored = catalog::host_table::get(
        step_.state, key_codec::encode(catalog::lower(name)));
    if (stored && stored->address() == address)
      return true;
    if (stored && !has_only_copies(*stored))
      return false;
    const auto host = muster::catalog::implicit_host(address, name);
    return !catalog::put_host(step_, host)
           && !catalog::put_check(step_, muster::catalog::alive_check(name));
  }

  /// Returns the key of its row.
  std::optional<std::string> put(const pb::Registration& copy) {
    auto service = copy.services(0);
    auto check = copy.checks(0);
    (*service.mutable_meta())[std::string(source_key)] = source_;
    check.set_id(std::string(copy_check_prefix) + service.id());
    check.set_service_id(service.id());
    const auto& host = copy.host();
    for (const auto& name : {host.name(), host.name() + "-bridge"}) {
      auto key = catalog::on_host(name, service.id());
      const auto stored = catalog::service_table::get(step_.state, key);
      if ((stored && !is_copy(*stored)) || !provide_host(name, host.address()))
        continue;
      service.set_host(name);
      check.set_host(name);
      if (!catalog::put_service(step_, service)
          && !catalog::put_check(step_, check))
        return key;
    }
    return std::nullopt;
  }

  const apply_step& step_;
  const std::string source_;
};

} // namespace

applied replace_copies(const apply_step& step, const std::string& bridge_id,
                       const pb::bridge::Change::CatalogCopies& change) {
  copy_writer writer(step, bridge_id);
  for (const auto& service : change.services())
    writer.replace(service);
  return step.done(0, true);
}

} // namespace muster::model::bridged
