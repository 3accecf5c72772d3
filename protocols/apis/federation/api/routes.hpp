#pragma once

#include <functional>
#include <memory>

#include "protocols/apis/federation/site.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The HTTP admin API for links between clusters in different datacenters.
namespace muster::federation {

struct api_context final : common::product_dependencies {
  site_ptr here;
  /// A link can export any data, so it needs the credentials of a backup.
  std::function<result<void>(const http::request&)> admit;
};

common::product routes_product(std::shared_ptr<const api_context> shared);

} // namespace muster::federation
