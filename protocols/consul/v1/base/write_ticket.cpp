#include "protocols/consul/v1/base/write_ticket.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "protocols/consul/v1/base/call.hpp"
#include "protocols/consul/v1/base/values.hpp"

namespace muster::consul::v1 {

namespace {
namespace ticket_queue {

constexpr std::size_t time_digits = 20;
constexpr std::size_t evicted_at_once = 256;

std::set<std::string> guarded_kinds(const pb::CatalogChange& change) {
  std::set<std::string> out;
  const auto add = [&out](const pb::CatalogChange& one) {
    for (const auto& guard : one.documents().guards())
      out.insert(guard.kind());
  };
  add(change);
  std::ranges::for_each(change.batch().changes(), add);
  return out;
}

/// Up to `limit` of the tickets that are before `id` and block the change.
std::vector<const catalog::document*> older(const catalog::table_snapshot& in,
                                            const pb::CatalogChange& change,
                                            const std::string& id,
                                            std::size_t limit) {
  std::vector<const catalog::document*> out;
  for (const auto& guarded : guarded_kinds(change)) {
    const auto first = groups::document_key(write_tickets, guarded + '/');
    const auto own = first + id;
    in.documents().visit(first, [&](const catalog::document& one) {
      if (one.name >= own || out.size() == limit)
        return false;
      out.push_back(&one);
      return true;
    });
  }
  return out;
}

/// Without a body, the write removes the ticket.
pb::DocumentChange::Write& add_write(pb::CatalogChange& to,
                                     std::string_view name) {
  auto& out = *to.mutable_documents()->add_writes();
  out.set_kind(std::string(write_tickets));
  out.set_name(std::string(name));
  return out;
}

} // namespace ticket_queue
} // namespace

bool has_guards(const pb::CatalogChange& change) {
  const auto is_guarded = [](const pb::CatalogChange& one) {
    return one.has_documents() && !one.documents().guards().empty();
  };
  return change.has_batch()
             ? std::ranges::any_of(change.batch().changes(), is_guarded)
             : is_guarded(change);
}

write_ticket::write_ticket(wall_time arrived)
    : id_(std::to_string(to_unix_ms(arrived))) {
  id_.insert(0, ticket_queue::time_digits - id_.size(), '0');
  id_ += '-' + std::to_string(draw_number());
}

std::string write_ticket::blocker(const catalog::table_snapshot& in,
                                  const pb::CatalogChange& change) const {
  const auto found = ticket_queue::older(in, change, id_, 1);
  return found.empty() ? std::string{} : found.front()->name;
}

std::optional<pb::CatalogChange>
write_ticket::enqueue(const catalog::table_snapshot& in,
                      const pb::CatalogChange& aborted) {
  pb::CatalogChange out;
  for (const auto& guarded : ticket_queue::guarded_kinds(aborted)) {
    const auto& name = *stored_names_.insert(guarded + '/' + id_).first;
    if (!in.find_document(write_tickets, name))
      ticket_queue::add_write(out, name).set_body("{}");
  }
  return out.has_documents() ? std::optional(out) : std::nullopt;
}

void write_ticket::release_with(pb::CatalogChange& change) const {
  auto* guarded = &change;
  if (change.has_batch()) {
    auto* parts = change.mutable_batch()->mutable_changes();
    for (auto& each : *parts)
      if (each.has_documents())
        guarded = &each;
  }
  if (guarded->has_documents())
    for (const auto& name : stored_names_)
      ticket_queue::add_write(*guarded, name);
}

std::optional<pb::CatalogChange>
write_ticket::release(const catalog::table_snapshot& in) const {
  pb::CatalogChange out;
  for (const auto& name : stored_names_)
    if (in.find_document(write_tickets, name))
      ticket_queue::add_write(out, name);
  return out.has_documents() ? std::optional(out) : std::nullopt;
}

pb::CatalogChange
write_ticket::evict_older(const catalog::table_snapshot& in,
                          const pb::CatalogChange& change) const {
  pb::CatalogChange out;
  for (const auto* each :
       ticket_queue::older(in, change, id_, ticket_queue::evicted_at_once))
    ticket_queue::add_write(out, each->own_name());
  return out;
}

} // namespace muster::consul::v1
