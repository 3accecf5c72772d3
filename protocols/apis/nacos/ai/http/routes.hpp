#pragma once

#include <memory>
#include <string>

#include "protocols/apis/nacos/http/parts.hpp"

namespace muster::nacos {

/// `/v3/{admin,console,client}/ai`: MCP servers, agents, prompts and skills.
common::product ai_product(std::shared_ptr<const http_parts> deps,
                           std::string context_path = "/nacos");

/// The read API of the official MCP registry, `/v0` and `/v0.1`. It has no
/// context path and can have a port of its own.
common::product mcp_registry_product();

} // namespace muster::nacos
