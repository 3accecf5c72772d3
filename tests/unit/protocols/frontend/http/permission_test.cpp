// A route or gRPC method that states no permission does not compile.
#include <type_traits>

#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace {

namespace common = muster::common;
using muster::http::method;
using muster::pipeline::grpc_method;

template <class Permission>
constexpr bool takes_only_a_scope =
    requires { Permission{.where = common::scope::open}; };
template <class Route>
constexpr bool route_omits_it =
    requires { Route{.verb = method::get, .pattern = "/a"}; };
template <class Route>
constexpr bool route_leaves_it_empty = requires {
  Route{method::get, "/a", {}};
};
template <class Route>
constexpr bool route_is_public = requires {
  Route{method::get, "/a", common::always_public};
};
template <class Method>
constexpr bool method_omits_it = requires {
  Method{"Service", "Method"};
};
template <class Method>
constexpr bool method_is_public = requires {
  Method{"Service", "Method", common::always_public};
};

static_assert(!std::is_default_constructible_v<common::permission>);
static_assert(!takes_only_a_scope<common::permission>);
static_assert(!route_omits_it<common::route>);
static_assert(!route_leaves_it_empty<common::route>);
static_assert(route_is_public<common::route>);
static_assert(!method_omits_it<grpc_method>);
static_assert(method_is_public<grpc_method>);

} // namespace
