#pragma once

#include "protocols/apis/nacos/grpc/message_table.hpp"

/// Handles Nacos SDKs' gRPC requests for MCP servers, AI agents and prompts.
namespace muster::nacos::remote {

/// Entries are stored in configs, but their resource type is `ai`.
inline constexpr common::permission read_ai{
    common::scope::open, common::action::read, common::resource::config, "ai"};
inline constexpr common::permission write_ai{
    common::scope::open, common::action::write, common::resource::config, "ai"};

std::string ai_resource_of(std::string_view type,
                           const common::json_value& body);

boost::asio::awaitable<reply> query_mcp_server(request& r);
boost::asio::awaitable<reply> release_mcp_server(request& r);
boost::asio::awaitable<reply> change_mcp_endpoint(request& r);
boost::asio::awaitable<reply> query_agent_card(request& r);
boost::asio::awaitable<reply> release_agent_card(request& r);
boost::asio::awaitable<reply> change_agent_endpoint(request& r);
boost::asio::awaitable<reply> register_agent_endpoints(request& r);
boost::asio::awaitable<reply> query_prompt(request& r);

} // namespace muster::nacos::remote
