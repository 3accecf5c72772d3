#pragma once

#include <string>

#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl::apollo {

/// Like `ctl::migrate`, but reads Apollo's databases.
result<std::string> migrate(const migration_options& options);

} // namespace muster::ctl::apollo
