#include "actors/core/catalog/rule_check.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/groups.hpp"

namespace muster::catalog {

namespace {

/// Records a guard for each document and each index that is read. Applying the
/// change checks its sessions, and the rules guard ports with a document.
class guarding_reader final : public model::consul::record_reader {
public:
  explicit guarding_reader(const table_snapshot& in) : in_(in) {}

  std::optional<pb::DocumentRecord> find(std::string_view kind,
                                         std::string_view name) override {
    const auto* one = in_.find_document(kind, name);
    guard(kind, one ? one->record.modify_index() : 0)
        .set_name(std::string(name));
    return one ? std::optional(one->record) : std::nullopt;
  }

  std::vector<std::string> names_with(std::string_view kind,
                                      std::string_view field,
                                      std::string_view value) override {
    // A token's secret changes only with the token, which has its own guard.
    if (kind != model::catalog::document_kind::acl_secrets)
      guard(kind, in_.index_of(model::catalog::index_of_documents(kind)));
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

  void add_guards_to(pb::DocumentChange& change) const {
    change.MergeFrom(guards_);
  }

private:
  pb::DocumentChange::Guard& guard(std::string_view kind, std::uint64_t index) {
    auto& out = *guards_.add_guards();
    out.set_kind(std::string(kind));
    out.set_index(index);
    return out;
  }

  const table_snapshot& in_;
  pb::DocumentChange guards_;
};

} // namespace

std::expected<pb::CatalogChange, model::consul::violation>
check_rules(const table_snapshot& in, const pb::ConsulWrite& write) {
  guarding_reader stored(in);
  auto change = model::consul::evaluate(stored, write);
  if (change) {
    auto* first = change->has_batch()
                      ? change->mutable_batch()->mutable_changes(0)
                      : &*change;
    stored.add_guards_to(*first->mutable_documents());
  }
  return change;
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
