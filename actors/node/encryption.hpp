#pragma once

#include <memory>
#include <string_view>

#include <prometheus/collectable.h>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/node/storage_keys.hpp"
#include "storage/rocksdb/engine.hpp"

/// The operator's side of encryption at rest: key file, log and metrics.
namespace muster {

/// Creates the key services of the enabled modules. Each use needs its own, so
/// that the success of one does not end the warning of another. `remark`
/// follows their names in that warning.
sealing::key_services key_services_of(const settings& s,
                                      std::string_view remark = {});

/// Returns null if no key file is configured.
std::unique_ptr<storage_keys> key_file_of(const settings& s);

/// Reads the key file, or returns null if there is none. The errors are those
/// of `storage_keys::read`.
result<std::shared_ptr<const storage::sealing_options>>
sealing_of(storage_keys* file);
result<std::shared_ptr<const storage::sealing_options>>
sealing_of(const settings& s);

/// Logs which keys are in use.
void report_keys(const storage::resealer& of);

/// Reloads the key file and logs the outcome.
void renew_keys(storage_keys& file, storage::resealer& of);

/// The collector is thread-safe. `of` must outlive it.
std::shared_ptr<prometheus::Collectable>
encryption_metrics(const storage::resealer& of);

} // namespace muster
