#pragma once

#include <functional>
#include <string>

#include "actors/core/base/secret.hpp"
#include "actors/core/model/import/records.hpp"
#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl {

/// Takes a record that cannot be migrated, and the reason.
using refusal_sink =
    std::function<void(const imports::record&, const std::string&)>;

/// Reads a running Nacos by its v3 API, or by v1 if it has none: namespaces,
/// accounts, and each config with its beta and its history. Changes nothing
/// there. Blocks.
result<void> read_nacos(const migration_options& options,
                        const secret& password,
                        const imports::record_sink& take,
                        const refusal_sink& refuse);

} // namespace muster::ctl
