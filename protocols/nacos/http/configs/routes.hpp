#pragma once

#include <memory>
#include <string>

#include "actors/api/tallies.hpp"
#include "protocols/nacos/http/parts.hpp"

namespace muster::nacos::configs {

/// Search, history, grays, parts and capacity, in all versions.
common::product admin_product(std::shared_ptr<const http_parts> parts,
                              std::string context_path);

/// Of the whole process.
api::tally& blur_searches() noexcept;

} // namespace muster::nacos::configs
