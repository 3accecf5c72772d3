#pragma once

#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/base/text/json_out.hpp"

/// Writes nodes, services and checks for responses.
namespace muster::consul::v1 {

using common::json_out;

std::string_view status_text(pb::CheckRecord::Status status) noexcept;

/// Whether the token can see the check, by its service or else by its node.
bool shows_check(call& c, const pb::CheckRecord& record);

void write_node(json_out& out, const pb::HostRecord& record,
                std::string_view datacenter);
void write_service(json_out& out, const pb::HostedServiceRecord& record);
/// The agent API omits the indexes.
void write_check(json_out& out, const pb::CheckRecord& record,
                 bool with_indexes = true);
/// Writes the node, the service and the checks.
void write_health(json_out& out, const catalog::instance& instance,
                  std::string_view datacenter);
/// Writes the node and the service as one flat object.
void write_flat(json_out& out, const catalog::instance& instance,
                std::string_view datacenter);
/// Writes the service in the agent API's format and leaves the object open.
void begin_agent_service(json_out& out, const pb::HostedServiceRecord& record,
                         std::string_view datacenter);

/// Returns the JSON that `write` produces.
template <class Write>
std::string written(const Write& write) {
  std::string text;
  json_out out(text);
  write(out);
  return text;
}

} // namespace muster::consul::v1
