#pragma once

#include <functional>
#include <utility>

#include "protocols/apis/consul/http/dependencies.hpp"
#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"

/// The Consul agent routes for this node's host information, metrics and log.
namespace muster::consul {

/// While this object exists, the listener's periodic check calls `poll`.
class interval_hook {
public:
  interval_hook(pipeline::access_monitor& on, std::function<void()> poll)
      : monitor_(on) {
    monitor_.on_interval(std::move(poll));
  }
  interval_hook(const interval_hook&) = delete;
  interval_hook& operator=(const interval_hook&) = delete;
  ~interval_hook() { monitor_.on_interval({}); }

private:
  pipeline::access_monitor& monitor_;
};

/// These two and `stream` throw `v1::refused`, like handlers.
v1::reply show_machine(const v1::call& c);
v1::reply show_metrics(const common::context& from, const v1::call& c);

/// Streams the node's log or metrics while the client stays connected and `may`
/// returns true. That is asked before each part and at each periodic check.
http::response stream(common::context& from, const v1::call& c,
                      v1::handed_over what, std::function<bool()> may);

} // namespace muster::consul
