#include <optional>
#include <string_view>

#include "actors/core/model/naming/domain.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/row_differences.hpp"

/// Finds the services that changed when a snapshot replaced commands.
namespace muster::model {

namespace {

/// The keys of a service's rows start with the service's own key.
service_key service_of(std::string_view row) {
  service_key key;
  if (!key_codec::take(row, key.space) || !key_codec::take(row, key.group)
      || !key_codec::take(row, key.service))
    corrupt("a service's key does not parse");
  return key;
}

} // namespace

void naming_domain::differences(const state_reader& before,
                                const state_reader& after,
                                const change_sink& notify) {
  for (const auto table :
       {table_id::service, table_id::instance, table_id::instance_override,
        synced_instances_table}) {
    std::optional<service_key> told;
    visit_row_differences(
        before, after, table,
        [&](std::string_view row, const auto*, const auto* is) {
          const auto key = service_of(row);
          if (told == key)
            return;
          notify(service_changed{key, table == table_id::service && !is});
          told = key;
        });
  }
}

} // namespace muster::model
