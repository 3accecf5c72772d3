#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/model/keys.hpp"

namespace muster::dns {
class services;
class zone;
} // namespace muster::dns

namespace muster::frontend {

/// The zones that the DNS module collects from the other modules. Filled by the
/// main thread before the first query, and then read by any thread.
struct dns_zones {
  using service_rule = std::function<bool(const service_key&)>;

  /// An index of all services, which the zones share.
  std::shared_ptr<dns::services> services;
  /// Answers list the instances with this `zone` metadata first. May be empty.
  std::string near_zone = {};
  /// The largest UDP response of a zone whose protocol leaves that open.
  std::size_t datagram_max = 0;
  /// A query goes to the first zone that knows the name.
  std::vector<std::shared_ptr<const dns::zone>> all = {};
  /// Whether any zone is allowed to show the metadata of a service's catalog
  /// instances; an empty rule allows it. The catalog's module may set it after
  /// other zones were added.
  std::shared_ptr<service_rule> shows_catalog_metadata =
      std::make_shared<service_rule>();
};

} // namespace muster::frontend
