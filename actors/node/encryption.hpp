#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "storage/rocksdb/engine.hpp"

/// Encryption at rest as an operator meets it: key file, log and metrics.
namespace muster {

/// Reads the key file; null if the settings name none. `invalid_argument` names
/// the setting, the file and the line.
result<std::shared_ptr<const storage::sealing_options>>
sealing_of(const settings& s);

/// Says in the log which keys are in use.
void report_keys(const storage::resealer& of);

/// Reads the key file again; the log says what came of it.
void renew_keys(const settings& s, storage::resealer& of);

/// Any thread; `of` outlives it.
std::shared_ptr<prometheus::Collectable>
encryption_metrics(const storage::resealer& of);

} // namespace muster
