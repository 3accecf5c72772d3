#include "protocols/apis/conflux/access/address.hpp"

#include <utility>

#include "protocols/apis/conflux/http/responses.hpp"

namespace muster::conflux {

namespace {
namespace address_api {

awaitable<http::response> show(common::context& request) {
  const auto& address = request.dependencies<address_dependencies>();
  json::object out;
  out["host"] = address.host;
  out["port"] = address.port;
  out["mainPort"] = request.node.facts().http_port;
  co_return respond(200, out);
}

constexpr common::route rows[] = {
    {http::method::get,
     "/v1/conflux/address",
     {common::scope::accounts, common::action::read,
      common::resource::identity},
     common::compat_switch::none,
     &show}};

} // namespace address_api
} // namespace

common::product
address_product(std::shared_ptr<const address_dependencies> deps) {
  return {.name = "muster",
          .context_path = "/muster",
          .routes = address_api::rows,
          .parts = std::move(deps)};
}

} // namespace muster::conflux
