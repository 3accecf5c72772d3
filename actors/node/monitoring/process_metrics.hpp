#pragma once

#include <memory>
#include <string>

#include <prometheus/collectable.h>

namespace muster {

/// What the process takes of its machine, and `api::tallies`. What the system
/// does not tell is left out. Any thread.
std::shared_ptr<prometheus::Collectable> process_metrics(std::string data_dir);

} // namespace muster
