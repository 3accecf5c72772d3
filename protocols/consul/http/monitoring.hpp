#pragma once

#include <functional>

#include "protocols/consul/http/parts.hpp"
#include "protocols/consul/v1/base/call.hpp"

/// The routes that report on the process itself.
namespace muster::consul {

/// These two and `stream` throw `v1::refused`, like handlers.
v1::reply show_machine(const v1::call& c);
v1::reply show_metrics(const common::context& from, const v1::call& c);

/// Streams the node's log or metrics while the client stays connected and `may`
/// returns true.
http::response stream(common::context& from, const v1::call& c,
                      v1::handed_over what, std::function<bool()> may);

} // namespace muster::consul
