#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "protocols/apis/federation/site.hpp"
#include "protocols/base/metrics/metrics.hpp"

/// Status, metrics and warnings of the links to other datacenters' clusters.
namespace muster::federation {

/// `conflicts` is nullopt if they cannot be counted.
std::string status_json(const site& here, const wire::State& state,
                        std::optional<std::size_t> conflicts);

std::shared_ptr<prometheus::Collectable> make_metrics(site_ptr here);
/// It reports nothing once the module has stopped.
common::warning_source make_warnings(const site_ptr& here);

} // namespace muster::federation
