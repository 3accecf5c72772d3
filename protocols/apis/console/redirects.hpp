#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocols/frontend/routing/route.hpp"

/// Redirects browsers from other addresses to the console.
namespace muster::console {

struct redirect_dependencies final : common::product_dependencies {
  std::atomic<std::uint16_t> port{0}; ///< 0 if there is no console
  std::string context_path;
};

/// Serves `/` on the main port, with a link to the page.
common::product
landing_page_product(std::shared_ptr<const redirect_dependencies> with);

// The paths of these redirects come from settings, so they are in no route
// table. A path that `products` already serves, such as `/nacos/` for health
// checks, is not redirected.

/// Redirects the start page of another product's console below `prefix`. An
/// empty `host` stands for the one that the browser used.
void add_bookmark_redirects(
    std::vector<common::product>& products, const std::string& prefix,
    std::shared_ptr<const redirect_dependencies> console,
    std::string host = {});
/// Adds the slash to the console's context path, which relative links need.
void add_slash_redirect(std::vector<common::product>& products,
                        const std::string& context_path);

} // namespace muster::console
