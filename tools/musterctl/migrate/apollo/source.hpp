#pragma once

#include <string>

#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl::apollo {

/// As `ctl::migrate`, from the databases of an Apollo.
result<std::string> migrate(const migration_options& wanted);

} // namespace muster::ctl::apollo
