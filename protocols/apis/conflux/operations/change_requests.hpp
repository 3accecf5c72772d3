#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"
#include "protocols/frontend/module/change_source.hpp"

namespace muster::conflux {

/// `shared` is the module's own pointer, which is set once the module starts.
std::shared_ptr<const frontend::change_source>
make_change_source(const std::shared_ptr<api_context>& shared);

} // namespace muster::conflux
