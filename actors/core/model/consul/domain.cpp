#include "actors/core/model/consul/domain.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/consul/rules.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model {

namespace {

class consul_table_reader final : public consul::record_reader {
public:
  explicit consul_table_reader(const state_reader& state) : state_(state) {}

  std::optional<pb::DocumentRecord> find(std::string_view kind,
                                         std::string_view name) override {
    return catalog::document_table::get(state_,
                                        catalog::document_key(kind, name));
  }

  std::vector<std::string> names_with(std::string_view kind,
                                      std::string_view field,
                                      std::string_view value) override {
    auto keys = values_below(state_, catalog::documents_by_field::id,
                             catalog::field_prefix(kind, field, value));
    for (auto& each : keys)
      each.erase(0, kind.size() + 1);
    return keys;
  }

  bool has_session(std::string_view id) override {
    return state_.get(catalog::session_table::id, id).has_value();
  }

  std::optional<std::uint32_t> port_of(std::string_view host,
                                       std::string_view id) override {
    const auto one =
        catalog::service_table::get(state_, catalog::on_host(host, id));
    return one ? std::optional(one->port()) : std::nullopt;
  }

  bool is_port_taken(std::string_view host, std::uint32_t port) override {
    return has_rows(state_, catalog::services_by_port::id,
                    catalog::port_on_host(host, port));
  }

private:
  const state_reader& state_;
};

bool is_plain_consul_record(std::string_view kind) {
  namespace known = catalog::document_kind;
  constexpr std::array all{known::acl_policies, known::acl_roles,
                           known::acl_methods, known::acl_bindings,
                           known::prepared_queries};
  return std::ranges::count(all, kind) != 0;
}

} // namespace

result<void> consul_domain::check(const pb::ConsulWrite& write) {
  if (write.what_case() == pb::ConsulWrite::WHAT_NOT_SET)
    return missing("body of the Consul write");
  if ((write.has_put() && !is_plain_consul_record(write.put().kind()))
      || (write.has_erase() && !is_plain_consul_record(write.erase().kind())
          && write.erase().kind() != catalog::document_kind::acl_tokens))
    return fail(errc::invalid_argument, "unknown kind of Consul record");
  return {};
}

applied consul_domain::apply(const apply_step& step,
                             const pb::ConsulWrite& write) {
  if (!catalog::build_lookups(step.state))
    return step.refuse(errc::aborted,
                       "the catalog's indexes are being built; try again");
  consul_table_reader stored(step.state);
  const auto change = consul::evaluate(stored, write);
  if (!change)
    return step.refuse(errc::aborted,
                       change.error().kind
                           + " was modified concurrently; try again");
  row_recorder rows{step.state, catalog_domain::watched_tables};
  auto out = catalog::apply_change(
      {step.time_ms, step.partition, step.index, rows}, *change);
  rows.emit_events(step, out);
  return out;
}

} // namespace muster::model
