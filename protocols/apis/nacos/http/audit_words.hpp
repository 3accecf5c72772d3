#pragma once

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// Tells the audit log how to interpret Nacos-style requests and responses.
common::audit_words audit_words() noexcept;

} // namespace muster::nacos
