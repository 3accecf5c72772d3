#pragma once

#include <string>
#include <vector>

#include "protocols/frontend/routing/route.hpp"

/// Lists the server's HTTP routes and gRPC messages, and their permissions.
namespace muster {

struct node_tables; // security/anonymous_access.hpp
struct settings;

/// `http METHOD PATH` for each route and `grpc TYPE` for each message, one a
/// line, from the tables that dispatch them; and the two messages that open a
/// connection. The console page's routes are `console METHOD PATH`, and those
/// of a module start with its name. `listener NAME SETTING` names the setting
/// of the console's port and of each port that modules declare.
std::string list_requests();
/// For the same routes, gRPC methods and messages, one line of tab-separated
/// fields each: listener, product, method, path, scope, action, and traits.
std::string list_permissions();

/// Declares the paths that contain credentials, so that logs and traces redact
/// them. Call it before a listener starts.
void declare_secret_paths();

/// The main port's routes without their dependencies, for listing only.
std::vector<common::product> main_port_tables();
/// Those of them that belong to no module.
std::vector<common::product> own_main_port_tables();

/// What the exposure report is derived from.
node_tables node_tables_of(const settings& s);

} // namespace muster
