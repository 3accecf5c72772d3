#pragma once

#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/model/checks/domain.hpp"
#include "actors/core/model/cluster/domain.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/values.hpp"
#include "actors/core/model/import/domain.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "actors/core/model/naming/domain.hpp"

namespace muster::model {

/// All durable records there are. The most frequent commands come first.
///
/// Tables that `table_id` does not name: 70 to 85 are the catalog's, 90 and 91
/// capacities. The domain of `Packed` number N has the ten from 90 + 10 N on.
using domains =
    domain_list<config_domain, naming_domain, catalog_domain, cluster_domain,
                account_domain, config_value_domain, import_domain,
                config_admin_domain, lock_domain, checks_domain>;

} // namespace muster::model
