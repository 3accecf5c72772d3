#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/console/relay.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

namespace muster::console {

/// The dependencies of the web console's handlers. Immutable after startup.
struct page_dependencies final : common::product_dependencies {
  std::unique_ptr<const relay> to_apis;

  // The page uses these to build command lines and to detect features.
  std::string context_path; ///< of Nacos' APIs
  bool is_tls = false;
  bool has_audit = false;
  struct login_provider {
    std::string name;
    std::string url; ///< where its login starts
  };
  std::vector<login_provider> providers;
  struct module_api {
    std::uint16_t port = 0;
    bool has_acl = false;
    std::string config_prefix; ///< of keys that are configs; empty: none is
  };
  /// The modules that the page can call, by their static names.
  std::map<std::string_view, module_api> modules;

  const module_api* find_module(std::string_view name) const {
    const auto found = modules.find(name);
    return found == modules.end() ? nullptr : &found->second;
  }

  /// Each visible page holds one permit.
  mutable common::permits streams{128};
  std::shared_ptr<frontend::watch_group> watchers;
};

inline const page_dependencies&
dependencies_of(const common::context& c) noexcept {
  return c.dependencies<page_dependencies>();
}

/// Returns an error response with the body `{"message":…}`.
http::response refuse(unsigned status, std::string_view why);
http::response json_reply(std::string json);

} // namespace muster::console
