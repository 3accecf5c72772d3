#include "actors/core/catalog/rule_check.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::catalog {

namespace {

class rule_snapshot_reader final : public model::consul::record_reader {
public:
  explicit rule_snapshot_reader(const table_snapshot& in) : in_(in) {}

  std::optional<pb::DocumentRecord> find(std::string_view kind,
                                         std::string_view name) override {
    const auto* one = in_.find_document(kind, name);
    return one ? std::optional(one->record) : std::nullopt;
  }

  std::vector<std::string> names_with(std::string_view kind,
                                      std::string_view field,
                                      std::string_view value) override {
    std::vector<std::string> out;
    for (const auto* each : in_.documents_with(kind, field, value))
      out.emplace_back(each->own_name());
    return out;
  }

  bool has_session(std::string_view id) override {
    return in_.sessions().find(id) != nullptr;
  }

  std::optional<std::uint32_t> port_of(std::string_view host_name,
                                       std::string_view id) override {
    const auto on = in_.find_host(host_name);
    const auto one = on ? on->services.get(id) : nullptr;
    return one ? std::optional(one->port()) : std::nullopt;
  }

  bool is_port_taken(std::string_view host_name, std::uint32_t port) override {
    const auto on = in_.find_host(host_name);
    return on && on->uses_sidecar_port(port);
  }

private:
  const table_snapshot& in_;
};

} // namespace

std::expected<pb::CatalogChange, model::consul::violation>
check_rules(const table_snapshot& in, const pb::ConsulWrite& write) {
  rule_snapshot_reader stored(in);
  return model::consul::evaluate(stored, write);
}

bool is_worth_indexing(const table_snapshot& in) {
  constexpr std::size_t rows_min = 256;
  auto rows = in.documents().size();
  in.hosts().visit({}, [&rows](const host& one) {
    rows += 1 + one.services.size() + one.checks.size();
    return rows < rows_min;
  });
  return rows >= rows_min;
}

} // namespace muster::catalog
