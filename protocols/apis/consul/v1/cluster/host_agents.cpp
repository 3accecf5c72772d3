#include "protocols/apis/consul/v1/cluster/host_agents.hpp"

#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::consul::v1 {

namespace {

host_agent parse_agent_record(const catalog::document& record) {
  const auto body = parse_object(record.record.body());
  return {string_at(body, "NodeID"), string_at(body, "Version"),
          integer_of(body, "Refused"), flag_at(body, "Held")};
}

} // namespace

std::optional<host_agent> agent_of(const catalog::table_snapshot& in,
                                   const catalog::host& node) {
  const auto* record = in.find_document(host_agents, node.name);
  if (record == nullptr)
    return std::nullopt;
  const auto agent = parse_agent_record(*record);
  return agent.node_id == node.record->id() ? std::optional(agent)
                                            : std::nullopt;
}

void visit_agents(const catalog::table_snapshot& in,
                  const std::function<void(const catalog::document& record,
                                           const catalog::host* node,
                                           const host_agent& agent)>& visit) {
  for (const auto* record : in.documents_of(host_agents)) {
    const auto agent = parse_agent_record(*record);
    const auto node = in.find_host(record->own_name());
    visit(*record,
          node && node->record->id() == agent.node_id ? node.get() : nullptr,
          agent);
  }
}

bool is_host_alive(const catalog::host& node) {
  const auto check = node.checks.get(groups::host_is_alive);
  return check && check->status() != pb::CheckRecord::CRITICAL;
}

pb::CatalogChange write_agent(std::string_view node,
                              const std::optional<host_agent>& agent) {
  pb::CatalogChange out;
  auto& write = *out.mutable_documents()->add_writes();
  write.set_kind(std::string(host_agents));
  write.set_name(groups::lower(node));
  if (agent)
    write.set_body(json::serialize(json::object{{"NodeID", agent->node_id},
                                                {"Version", agent->version},
                                                {"Refused", agent->refused},
                                                {"Held", agent->is_held}}));
  return out;
}

} // namespace muster::consul::v1
