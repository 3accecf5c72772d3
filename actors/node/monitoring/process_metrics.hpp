#pragma once

#include <memory>
#include <string>

#include <prometheus/collectable.h>

namespace muster {

/// Exports the process's resource usage and `api::tallies`. Values that the
/// system does not provide are omitted. The collector is thread-safe.
std::shared_ptr<prometheus::Collectable> process_metrics(std::string data_dir);

} // namespace muster
