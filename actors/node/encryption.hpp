#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "storage/rocksdb/engine.hpp"

/// The operator's side of encryption at rest: key file, log and metrics.
namespace muster {

/// Reads the key file, or returns null if none is configured. An
/// `invalid_argument` error names the setting, the file and the line.
result<std::shared_ptr<const storage::sealing_options>>
sealing_of(const settings& s);

/// Logs which keys are in use.
void report_keys(const storage::resealer& of);

/// Reloads the key file and logs the outcome.
void renew_keys(const settings& s, storage::resealer& of);

/// The collector is thread-safe. `of` must outlive it.
std::shared_ptr<prometheus::Collectable>
encryption_metrics(const storage::resealer& of);

} // namespace muster
