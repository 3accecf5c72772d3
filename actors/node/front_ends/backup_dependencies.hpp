#pragma once

#include <memory>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/apis/admin/backup.hpp"

namespace muster {

/// Collects the dependencies of the main port's backup routes.
std::shared_ptr<const admin::backup_parts>
backup_dependencies_of(const front_end_dependencies& from);

} // namespace muster
