#pragma once

#include <memory>
#include <string>

#include "actors/api/tallies.hpp"
#include "protocols/apis/nacos/http/parts.hpp"

namespace muster::nacos::configs {

/// Nacos' routes for config search, history, gray releases, quotas and
/// aggregated configs.
common::product admin_product(std::shared_ptr<const http_parts> deps,
                              std::string context_path);

/// Counts the fuzzy searches of the whole process.
api::tally& fuzzy_searches() noexcept;

} // namespace muster::nacos::configs
