#pragma once

#include <memory>

#include "protocols/transport/dns/zone.hpp"

namespace muster::dns {

/// The same zone without TXT records, in which zones show the metadata of
/// instances and nodes.
std::shared_ptr<const zone> without_metadata(std::shared_ptr<const zone> inner);

} // namespace muster::dns
