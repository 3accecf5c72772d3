#pragma once

#include <string>
#include <string_view>

#include "protocols/consul/http/effects.hpp"

namespace muster::consul {

/// A key below the prefix of configs: `namespace/group/dataId`.
struct config_path {
  explicit config_path(const v1::call& c);

  std::string space, group, data_id;
  unsigned slashes = 0; ///< of these two: the parts before one are whole
};

/// Answers a request for such keys. Throws `v1::refused`.
awaitable<v1::reply> serve_config(const effects& by, v1::call& c,
                                  http::method verb);

} // namespace muster::consul
