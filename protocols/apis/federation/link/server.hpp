#pragma once

#include <memory>

#include "protocols/apis/federation/directory.hpp"

namespace muster::federation {

/// Listens for other datacenters for as long as the result exists. Open
/// connections end with `site::stopping`.
result<std::shared_ptr<const void>>
open_port(const frontend::module_context& context, site_ptr here,
          std::shared_ptr<directory> parts);

} // namespace muster::federation
