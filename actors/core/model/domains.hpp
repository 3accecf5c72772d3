#pragma once

#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/administration/domain.hpp"
#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/clients.hpp"
#include "actors/core/model/apollo/items.hpp"
#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/checks/domain.hpp"
#include "actors/core/model/cluster/domain.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/values.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/mirror.hpp"
#include "actors/core/model/consul/domain.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/import/domain.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/naming/domain.hpp"
#include "actors/core/model/orphans/domain.hpp"
#include "actors/core/model/quota/domain.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "actors/core/model/sync/domain.hpp"

namespace muster::model {

/// All parts of the replicated state machine, the most frequently used first.
///
/// Some tables have no name in `table_id`: 70 to 85 belong to the catalog, and
/// 90 and 91 hold capacities. The `Packed` domain with number N owns the ten
/// tables from 90 + 10 N. Apollo's domains, 7 to 13, share 160 to 199,
/// the sync domain has 200 to 202, the federation 203 to 213, policies 214 to
/// 217, bridges 222 to 227 and 237, changes 218, 219 and 228, and the
/// administration 238. The storage engine uses 255, and events about data in
/// memory 20 to 23, 25 and 26.
using domains = domain_list<
    config_domain, memory_domain, naming_domain, catalog_domain, cluster_domain,
    account_domain, config_value_domain, import_domain, config_admin_domain,
    lock_domain, checks_domain, releases_domain, release_mirror_domain,
    apollo_clients_domain, apollo_access_domain, apollo_structure_domain,
    apollo_nacos_domain, apollo_migration_domain, apollo_releases_domain,
    apollo_items_domain, quota_domain, ai_domain, consul_domain, sync_domain,
    federation_domain, suspension_domain, bridge_domain, policy_domain,
    change_domain, administration_domain, orphan_domain>;

} // namespace muster::model
