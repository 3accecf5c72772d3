#pragma once

#include <string>

#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl::apollo {

/// Migrates an Apollo config server's databases to Muster; see `ctl::migrate`.
result<std::string> migrate(const migration_options& options);

} // namespace muster::ctl::apollo
