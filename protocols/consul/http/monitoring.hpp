#pragma once

#include <functional>

#include "protocols/consul/http/parts.hpp"
#include "protocols/consul/v1/base/call.hpp"

/// What operators ask of the process itself.
namespace muster::consul {

/// These two and the next refuse as handlers do.
v1::reply show_machine(const v1::call& c);
v1::reply show_metrics(const common::context& from, const v1::call& c);

/// The node's log or its metrics, for as long as the client stays and `may`
/// says so.
http::response stream(common::context& from, const v1::call& c,
                      v1::handed_over what, std::function<bool()> may);

} // namespace muster::consul
