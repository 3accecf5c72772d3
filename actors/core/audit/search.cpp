#include "actors/core/audit/search.hpp"

namespace muster::audit {

bool fits(const question& query, const pb::AuditRecord& record) noexcept {
  return (!query.operation || *query.operation == record.operation())
         && (query.user.empty() || query.user == record.user())
         && (query.resource.empty()
             || record.resource().contains(query.resource)
             || record.detail().contains(query.resource));
}

result<page> search(table& in, const question& query) {
  page out;
  std::size_t seen = 0;
  const auto done =
      in.visit(query.first, query.last, [&](const pb::AuditRecord& one) {
        if (seen == query.seen_max) {
          out.complete = false;
          return false;
        }
        ++seen;
        if (!fits(query, one))
          return true;
        if (out.total >= query.skipped && out.records.size() < query.size)
          out.records.push_back(one);
        ++out.total;
        return true;
      });
  MUSTER_TRY(done);
  return out;
}

} // namespace muster::audit
