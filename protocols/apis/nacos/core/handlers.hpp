#pragma once

#include "protocols/apis/nacos/http/core_handlers.hpp"
#include "protocols/apis/nacos/http/respond.hpp"

/// HTTP handlers for Nacos' cluster administration and distributed locks.
namespace muster::nacos {

handled raft_operate(context& c);
awaitable<response> id_map_v1(context& c);
awaitable<response> id_list(context& c);
awaitable<response> log_level_core(context& c);
handled member_update(context& c);
awaitable<response> member_leave(context& c);
awaitable<response> member_lines(context& c);

handled_json lock_acquire(context& c);
handled_json lock_renew(context& c);
handled_json lock_release(context& c);
handled_json lock_get(context& c);
handled_json lock_list(context& c);
/// Returns `<namespace>:DEFAULT_GROUP:lock/<key>`.
std::vector<std::string> lock_resource(const common::route& row,
                                       const http::request& request);

} // namespace muster::nacos
