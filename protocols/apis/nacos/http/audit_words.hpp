#pragma once

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// Describes how to audit requests to the products with Nacos-style responses.
common::audit_words audit_words() noexcept;

} // namespace muster::nacos
