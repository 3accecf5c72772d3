#pragma once

#include <functional>
#include <memory>

#include <prometheus/collectable.h>

#include "actors/node/settings/settings.hpp"
#include "actors/support/audit/journal.hpp"

namespace muster {

/// Opens the configured audit log, or returns null if it is off. If it cannot
/// be written, it still runs and reports that.
std::shared_ptr<audit::journal>
open_audit(const settings& s, const clock& time,
           std::function<bool()> is_time_confirmed);

/// Exports the numbers of written and lost records to Prometheus.
std::shared_ptr<prometheus::Collectable>
audit_metrics(std::shared_ptr<const audit::journal> of);

} // namespace muster
