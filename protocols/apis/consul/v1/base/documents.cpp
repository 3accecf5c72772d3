#include "protocols/apis/consul/v1/base/documents.hpp"

#include "protocols/apis/consul/v1/base/lengths.hpp"

namespace muster::consul::v1 {

json::object shown(const catalog::document& document) {
  auto out = parse_object(document.record.body());
  out["CreateIndex"] = document.record.create_index();
  out["ModifyIndex"] = document.record.modify_index();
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
    if (auto one = shown(*each); string_at(one, field) == value)
      out.push_back(std::move(one));
  return out;
}

std::string stored_body(const call& c, std::string_view sort,
                        std::string_view name, json::object body) {
  body.stable_erase("CreateIndex");
  body.stable_erase("ModifyIndex");
  auto out = json::serialize(body);
  // An entry that an older version stored can always be made smaller.
  const auto* stored = c.stored->find_document(sort, name);
  if (stored == nullptr)
    limit_length("The entry's name", name);
  if (stored == nullptr || out.size() > stored->record.body().size())
    limit_length("The entry", out, record_bytes_max);
  return out;
}

pb::DocumentChange::Write& edit::write(std::string_view sort,
                                       std::string_view name) {
  auto& out = *change_.mutable_documents()->add_writes();
  out.set_kind(std::string(sort));
  out.set_name(std::string(name));
  return out;
}

edit& edit::put(std::string_view sort, std::string_view name,
                json::object body) {
  write(sort, name).set_body(stored_body(call_, sort, name, std::move(body)));
  return *this;
}

edit& edit::erase(std::string_view sort, std::string_view name) {
  write(sort, name);
  return *this;
}

edit& edit::with_cas() {
  if (const auto index = call_.number("cas")) {
    const auto& last = *change_.documents().writes().rbegin();
    auto& guard = *change_.mutable_documents()->add_guards();
    guard.set_kind(last.kind());
    guard.set_name(last.name());
    guard.set_index(*index);
  }
  return *this;
}

bool cas_holds(const call& c, std::string_view sort, std::string_view name) {
  const auto wanted = c.number("cas");
  const auto* one = c.stored->find_document(sort, name);
  return !wanted || *wanted == (one ? one->record.modify_index() : 0);
}

} // namespace muster::consul::v1
