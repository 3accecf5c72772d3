#pragma once

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// Reads a Nacos client's credentials: a bearer token in `Authorization`, else
/// `accessToken`, else `username` and `password`. Each can be a parameter or a
/// header, and the parameter takes precedence. Names are case-insensitive.
common::shown_credentials read_credentials(const http::request& request);

} // namespace muster::nacos
