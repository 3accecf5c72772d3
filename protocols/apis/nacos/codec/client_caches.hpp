#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/core/model/keys.hpp"

namespace muster::nacos {

/// Returns `dataId+group+namespace`, with `+` and `%` in the names escaped.
inline std::string group_key(const key_view& key) {
  std::string out;
  for (const auto part : {key.name, key.group, key.space}) {
    for (const char sign : part)
      out += sign == '+' ? "%2B" : sign == '%' ? "%25" : std::string(1, sign);
    out += '+';
  }
  out.pop_back();
  return out;
}

using cache_report = std::map<std::string, std::string>;
using cache_reader = std::function<void(cache_report)>;

/// Asks connected clients for their cached version of a config. It can be
/// called from any thread.
class client_caches {
public:
  virtual ~client_caches() = default;

  /// `then` is called on another thread, and only if the client responds.
  virtual void ask_cache(std::string_view connection_id, const key_view& config,
                         cache_reader then) = 0;
};

} // namespace muster::nacos
