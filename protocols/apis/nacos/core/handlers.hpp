#pragma once

#include "protocols/apis/nacos/http/core_handlers.hpp"

/// The handlers of this folder. routes.cpp maps paths to them.
namespace muster::nacos {

awaitable<response> raft_operate(context& c);
awaitable<response> id_map_v1(context& c);
awaitable<response> id_list(context& c);
awaitable<response> log_level_core(context& c);
awaitable<response> member_update(context& c);
awaitable<response> member_leave(context& c);
awaitable<response> member_lines(context& c);

awaitable<response> lock_acquire(context& c);
awaitable<response> lock_renew(context& c);
awaitable<response> lock_release(context& c);
awaitable<response> lock_get(context& c);
awaitable<response> lock_list(context& c);
/// Returns `<namespace>:DEFAULT_GROUP:lock/<key>`.
std::vector<std::string> lock_resource(const common::route& row,
                                       const http::request& request);

} // namespace muster::nacos
