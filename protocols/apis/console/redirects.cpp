#include "protocols/apis/console/redirects.hpp"

#include <functional>
#include <string_view>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/ascii.hpp"
#include "protocols/apis/console/files.hpp"
#include "protocols/frontend/routing/router.hpp"

namespace muster::console {

namespace {
namespace signposts {

using boost::asio::awaitable;
using common::always_public;
using common::context;
using http::method;
using http::response;

constexpr std::string_view no_console =
    "This node has no console: see the settings console.port and "
    "console.ui.enabled.";

std::string in_url(const std::string& ip) {
  return ip.contains(':') ? '[' + ip + ']' : ip;
}

/// Returns the host name that the browser used, if it is safe to put in a page.
std::string host_of(const context& c) {
  auto host = c.request.header("Host");
  if (!host.ends_with(']'))
    host = host.substr(0, host.rfind(':'));
  if (!host.empty() && ascii::is_made_of(host, "-_.:[]"))
    return std::string(host);
  return in_url(c.node.facts().advertised_ip);
}

/// It has no scheme, so a browser that came with TLS stays with it.
std::string url_of(const redirect_dependencies& console,
                   const std::string& host) {
  return "//" + host + ':' + std::to_string(console.port.load())
         + console.context_path + '/';
}

awaitable<response> show_signpost(context& c) {
  const auto& console = c.dependencies<redirect_dependencies>();
  std::string page = R"(<!doctype html><html lang="en"><title>Muster</title>)"
                     R"(<meta name="viewport" content="width=device-width">)"
                     R"(<meta name="color-scheme" content="light dark">)"
                     "<h1>Muster</h1><p>";
  if (console.port != 0)
    page.append(R"(<a href=")")
        .append(url_of(console, host_of(c)))
        .append(R"(">Open the console · )")
        .append(R"(<span lang="zh">打开控制台</span></a>)");
  else
    page += no_console;
  co_return with_security_headers(
      http::reply(200, "text/html;charset=UTF-8", std::move(page)));
}

constexpr common::route rows[] = {
    common::route{method::get, "/", always_public, {}, &show_signpost}.with(
        common::route_trait::check_target)};

/// Returns an empty string if there is no console.
using locator = std::function<std::string(const context&)>;

struct redirect_parts final : common::product_dependencies {
  std::string path;
  std::vector<common::route> rows;
  locator location;
};

awaitable<response> redirect(context& c) {
  auto location = c.dependencies<redirect_parts>().location(c);
  if (location.empty())
    co_return http::reply(404, "text/plain", std::string(no_console));
  auto out = http::reply(302, {}, {});
  out.headers.emplace_back("Location", std::move(location));
  // One caller's Host header must not decide where a cache sends others.
  out.headers.emplace_back("Cache-Control", "no-store");
  co_return out;
}

void add_redirect(std::vector<common::product>& products, std::string path,
                  locator location) {
  const auto owned = std::make_shared<redirect_parts>();
  owned->path = std::move(path);
  owned->location = std::move(location);
  owned->rows.push_back(
      {method::get, owned->path, always_public, {}, &redirect});
  products.push_back({.name = "console",
                      .context_path = {},
                      .routes = owned->rows,
                      .parts = owned});
  if (!common::router::check(products))
    products.pop_back();
}

} // namespace signposts
} // namespace

common::product
landing_page_product(std::shared_ptr<const redirect_dependencies> with) {
  return {.name = "console",
          .context_path = {},
          .routes = signposts::rows,
          .parts = std::move(with)};
}

void add_bookmark_redirects(
    std::vector<common::product>& products, const std::string& prefix,
    std::shared_ptr<const redirect_dependencies> console, std::string host) {
  const signposts::locator location =
      [target = std::move(console),
       ip = std::move(host)](const common::context& c) -> std::string {
    if (target->port == 0)
      return {};
    // Without a fragment, the browser would keep the other console's.
    return signposts::url_of(*target, ip.empty() ? signposts::host_of(c)
                                                 : signposts::in_url(ip))
           + "#/";
  };
  for (const auto* ending : {"", "/", "/index.html"})
    signposts::add_redirect(products, prefix + ending, location);
}

void add_slash_redirect(std::vector<common::product>& products,
                        const std::string& context_path) {
  if (context_path.empty())
    return;
  // A relative location also works behind a proxy that adds a prefix.
  std::string location = ".";
  location.append(context_path, context_path.rfind('/')).push_back('/');
  signposts::add_redirect(
      products, context_path,
      [location](const common::context& /*c*/) { return location; });
}

} // namespace muster::console
