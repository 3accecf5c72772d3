#pragma once

#include <functional>
#include <memory>

#include "protocols/frontend/routing/route.hpp"
#include "protocols/apis/federation/site.hpp"

namespace muster::federation {

struct api_context final : common::product_parts {
  site_ptr here;
  /// A link can export any data, so it needs the credentials of a backup.
  std::function<result<void>(const http::request&)> admit;
};

common::product routes_product(std::shared_ptr<const api_context> shared);

} // namespace muster::federation
