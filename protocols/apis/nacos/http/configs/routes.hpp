#pragma once

#include <memory>
#include <string>

#include "actors/api/tallies.hpp"
#include "protocols/apis/nacos/http/parts.hpp"

namespace muster::nacos::configs {

/// Nacos' routes for config search, history, gray releases, parts and quotas.
common::product admin_product(std::shared_ptr<const http_parts> deps,
                              std::string context_path);

/// Counts the fuzzy searches of the whole process.
api::tally& blur_searches() noexcept;

} // namespace muster::nacos::configs
