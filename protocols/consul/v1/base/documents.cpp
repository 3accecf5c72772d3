#include "protocols/consul/v1/base/documents.hpp"

#include "protocols/consul/v1/base/lengths.hpp"

namespace muster::consul::v1 {

json::object shown(const catalog::document& one) {
  auto out = parse_object(one.record.body());
  out["CreateIndex"] = one.record.create_index();
  out["ModifyIndex"] = one.record.modify_index();
  return out;
}

std::optional<json::object> find_document(const call& c, std::string_view sort,
                                          std::string_view name) {
  const auto* one = c.stored->find_document(sort, name);
  return one ? std::optional(shown(*one)) : std::nullopt;
}

std::vector<json::object> all_documents(const call& c, std::string_view sort) {
  std::vector<json::object> out;
  for (const auto* each : c.stored->documents_of(sort))
    out.push_back(shown(*each));
  return out;
}

std::vector<json::object> documents_with(const call& c, std::string_view sort,
                                         std::string_view field,
                                         std::string_view value) {
  std::vector<json::object> out;
  for (const auto* each : c.stored->documents_with(sort, field, value))
    if (auto one = shown(*each); text_of(one, field) == value)
      out.push_back(std::move(one));
  return out;
}

pb::DocumentChange::Write& edit::write(std::string_view sort,
                                       std::string_view name) {
  relies_on(sort, name);
  auto& out = *change_.mutable_documents()->add_writes();
  out.set_kind(std::string(sort));
  out.set_name(std::string(name));
  return out;
}

edit& edit::put(std::string_view sort, std::string_view name, json::object body,
                std::string_view session) {
  body.stable_erase("CreateIndex");
  body.stable_erase("ModifyIndex");
  auto& one = write(sort, name);
  one.set_body(json::serialize(body));
  // An entry that an older version stored can always be made smaller.
  const auto* stored = seen_.find_document(sort, name);
  if (stored == nullptr)
    limit_length("The entry's name", name);
  if (stored == nullptr || one.body().size() > stored->record.body().size())
    limit_length("The entry", one.body(), record_bytes_max);
  one.set_session(std::string(session));
  return *this;
}

edit& edit::erase(std::string_view sort, std::string_view name) {
  write(sort, name);
  return *this;
}

edit& edit::relies_on(std::string_view sort, std::string_view name) {
  auto& guard = *change_.mutable_documents()->add_guards();
  guard.set_kind(std::string(sort));
  guard.set_name(std::string(name));
  if (const auto* one = seen_.find_document(sort, name))
    guard.set_index(one->record.modify_index());
  return *this;
}

edit& edit::relies_on(std::string_view sort) {
  auto& guard = *change_.mutable_documents()->add_guards();
  guard.set_kind(std::string(sort));
  guard.set_index(seen_.index_of(groups::index_of_documents(sort)));
  return *this;
}

edit& edit::claims(std::string_view sort, std::string_view name,
                   std::string_view field, std::string_view value) {
  for (const auto* owner : seen_.documents_with(sort, field, value))
    if (owner->own_name() == name)
      return relies_on(sort, name);
  return relies_on(sort);
}

bool cas_holds(const call& c, std::string_view sort, std::string_view name) {
  const auto wanted = c.number("cas");
  const auto* one = c.stored->find_document(sort, name);
  return !wanted || *wanted == (one ? one->record.modify_index() : 0);
}

} // namespace muster::consul::v1
