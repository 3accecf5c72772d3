#include "actors/core/model/consul/rules.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/consul/evaluation.hpp"

namespace muster::model::consul {

namespace {

verdict evaluate_registration(record_reader& stored,
                              const pb::ConsulWrite::MeshRegistration& what,
                              pb::CatalogBatch& out) {
  const evaluation in{stored, *out.add_changes()->mutable_documents()};
  out.MergeFrom(what.batch());
  if (what.batch().changes().empty())
    return std::nullopt;
  return assign_addresses(in, what,
                          *out.mutable_changes(1)->mutable_registration());
}

verdict evaluate_documents(const evaluation& in, const pb::ConsulWrite& write) {
  constexpr auto queries = catalog::document_kind::prepared_queries;
  switch (write.what_case()) {
  case pb::ConsulWrite::kPut:
    return write.put().kind() == queries ? put_query(in, write.put())
                                         : put_acl_record(in, write.put());
  case pb::ConsulWrite::kErase:
    return write.erase().kind() == queries
               ? erase_query(in, write.erase())
               : erase_acl_record(in, write.erase());
  case pb::ConsulWrite::kToken:
    return put_token(in, write.token());
  case pb::ConsulWrite::kExpired:
    erase_expired_tokens(in, write.expired());
    return std::nullopt;
  case pb::ConsulWrite::kIntention:
    return edit_intentions(in, write.intention());
  default:
    return std::nullopt;
  }
}

} // namespace

violation violated(cause reason, std::string_view kind,
                   std::string_view subject, std::uint64_t number) {
  return {reason, std::string(kind), std::string(subject), number};
}

pb::DocumentChange::Write& evaluation::put(std::string_view kind,
                                           std::string_view name,
                                           std::string body) const {
  auto& write = *out.add_writes();
  write.set_kind(std::string(kind));
  write.set_name(std::string(name));
  write.set_body(std::move(body));
  return write;
}

void evaluation::erase(std::string_view kind, std::string_view name) const {
  put(kind, name, {}).clear_body();
}

bool evaluation::is_taken(std::string_view kind, std::string_view field,
                          std::string_view value, std::string_view name) const {
  return std::ranges::any_of(
      stored.names_with(kind, field, value),
      [name](const std::string& other) { return other != name; });
}

std::expected<pb::CatalogChange, violation>
evaluate(record_reader& stored, const pb::ConsulWrite& write) {
  pb::CatalogChange out;
  auto why =
      write.has_registration()
          ? evaluate_registration(stored, write.registration(),
                                  *out.mutable_batch())
          : evaluate_documents({stored, *out.mutable_documents()}, write);
  if (why)
    return std::unexpected(std::move(*why));
  return out;
}

} // namespace muster::model::consul
