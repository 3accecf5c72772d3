// The rules for prepared queries.
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/consul/evaluation.hpp"

namespace muster::model::consul {

namespace {
namespace query_rules {

constexpr auto kind = catalog::document_kind::prepared_queries;

/// The name that permissions refer to. That of a template may be empty.
std::optional<std::string> name_of(std::string_view body) {
  auto name = catalog::json_string_at(body, catalog::document_field::name);
  if (name.empty() && !catalog::is_query_template(body))
    return std::nullopt;
  return name;
}

/// The caller's permission does not cover a name that the query got since.
template <class Write>
bool is_as_authorized(const std::optional<pb::DocumentRecord>& was,
                      const Write& what) {
  if (!was)
    return false;
  const auto name = name_of(was->body());
  return what.has_authorized_name() ? name == what.authorized_name() : !name;
}

/// Queries and templates share their names.
bool is_name_taken(const evaluation& in, const std::string& name,
                   std::string_view id) {
  return (!name.empty()
          && in.is_taken(kind, catalog::document_field::name, name, id))
         || in.is_taken(kind, catalog::document_field::template_name, name, id);
}

} // namespace query_rules
} // namespace

verdict put_query(const evaluation& in, const pb::ConsulWrite::Put& command) {
  const auto was = in.stored.find(query_rules::kind, command.name());
  if (command.is_update() && !query_rules::is_as_authorized(was, command))
    return violated(cause::outdated, query_rules::kind);
  if (const auto name = query_rules::name_of(command.body());
      name && (!was || name != query_rules::name_of(was->body()))
      && query_rules::is_name_taken(in, *name, command.name()))
    return violated(cause::name_taken, query_rules::kind, *name);
  const auto session = catalog::json_string_at(command.body(), "Session");
  if (!session.empty() && !in.stored.has_session(session))
    return violated(cause::missing_session, query_rules::kind, session);
  in.put(query_rules::kind, command.name(), command.body())
      .set_session(session);
  return std::nullopt;
}

verdict erase_query(const evaluation& in,
                    const pb::ConsulWrite::Erase& command) {
  if (!query_rules::is_as_authorized(
          in.stored.find(query_rules::kind, command.name()), command))
    return violated(cause::outdated, query_rules::kind);
  in.erase(query_rules::kind, command.name());
  return std::nullopt;
}

} // namespace muster::model::consul
