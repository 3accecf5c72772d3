#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "protocols/apis/nacos/http/handlers.hpp"

/// Nacos v3 handlers for namespaces, server notices and plugins. They are
/// defined beside their v1 forms, and routed in ../core/routes.cpp.
namespace muster::nacos {

awaitable<response> namespace_create_admin(context& c);
awaitable<response> namespace_create_console(context& c);
awaitable<response> namespace_count_admin(context& c);
awaitable<response> namespace_exists_admin(context& c);
awaitable<response> namespace_exists_console(context& c);

awaitable<response> server_announcement(context& c);
awaitable<response> server_guide(context& c);
awaitable<response> plugin_list(context& c);
awaitable<response> plugin_detail(context& c);
awaitable<response> plugin_availability(context& c);
awaitable<response> plugin_change(context& c);

/// Reads the named members of a JSON body, or else the parameters with these
/// names, because `core/ops` clients send either. Absent values are empty.
or_error<std::vector<std::string>>
read_operands(const http::request& request,
              std::initializer_list<std::string_view> names);

} // namespace muster::nacos
