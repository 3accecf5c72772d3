#include "actors/core/audit/search.hpp"

namespace muster::audit {

bool fits(const question& asked, const pb::AuditRecord& record) noexcept {
  return (!asked.operation || *asked.operation == record.operation())
         && (asked.user.empty() || asked.user == record.user())
         && (asked.resource.empty()
             || record.resource().contains(asked.resource)
             || record.detail().contains(asked.resource));
}

result<page> search(table& in, const question& asked) {
  page out;
  std::size_t seen = 0;
  const auto done =
      in.visit(asked.first, asked.last, [&](const pb::AuditRecord& one) {
        if (seen == asked.seen_max) {
          out.complete = false;
          return false;
        }
        ++seen;
        if (!fits(asked, one))
          return true;
        if (out.total >= asked.skipped && out.records.size() < asked.size)
          out.records.push_back(one);
        ++out.total;
        return true;
      });
  MUSTER_TRY(done);
  return out;
}

} // namespace muster::audit
