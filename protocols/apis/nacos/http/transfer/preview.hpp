#pragma once

#include "protocols/apis/nacos/http/transfer/bulk.hpp"

/// Describes what an import or a clone would change. These functions are pure,
/// but too slow for an I/O thread. `targets` has one element for each config.
namespace muster::nacos::transfer {

/// Changes whenever one of the configs or of their targets does.
std::string preview_digest(std::span<const transfer_item> all,
                           std::span<const target> targets,
                           const destination& to);

/// Lists all configs, with as many contents as fit from the index
/// `content_from` on.
std::string preview_json(const transfer_batch& sent,
                         std::span<const target> targets, const destination& to,
                         std::size_t content_from);

} // namespace muster::nacos::transfer
