#pragma once

#include <memory>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/apis/admin/backup.hpp"

namespace muster {

/// For the routes of backups on the main port.
std::shared_ptr<const admin::backup_parts>
backup_parts_of(const front_end_dependencies& from);

} // namespace muster
