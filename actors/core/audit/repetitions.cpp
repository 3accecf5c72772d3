#include "actors/core/audit/repetitions.hpp"

#include <utility>

namespace muster::audit {

namespace {

/// The shared key for kinds beyond the limit.
constexpr std::string_view others = "others";

std::string key_of(const pb::AuditRecord& one) {
  // Length prefixes keep different fields from producing the same key.
  std::string key = std::to_string(one.code());
  for (const auto* part : {&one.address(), &one.request(), &one.user()})
    key.append(" ")
        .append(std::to_string(part->size()))
        .append(" ")
        .append(*part);
  return key;
}

} // namespace

bool repetitions::is_new(const pb::AuditRecord& record, steady_time now) {
  if (record.outcome() == pb::AuditRecord::DONE)
    return true;
  auto key = key_of(record);
  auto known = kinds_.find(key);
  const bool mixed =
      known == kinds_.end() && kinds_.size() >= limits_.kinds_max;
  if (mixed) {
    key = others;
    known = kinds_.find(key);
  }
  if (known == kinds_.end()) {
    kinds_.emplace(key, kind{});
    ends_.push_back({now + limits_.every, std::move(key)});
    return true;
  }
  auto& [last, more] = known->second;
  last = record;
  ++more;
  if (mixed) {
    last.clear_user();
    last.clear_address();
    last.clear_claimed_address();
    last.clear_request();
    last.clear_resource();
    last.clear_detail();
    last.clear_request_id();
    last.clear_trace_id();
  }
  return false;
}

std::vector<pb::AuditRecord> repetitions::take(steady_time now) {
  std::vector<pb::AuditRecord> out;
  while (!ends_.empty() && ends_.front().at <= now) {
    auto end = std::move(ends_.front());
    ends_.pop_front();
    const auto known = kinds_.find(end.key);
    auto& [last, more] = known->second;
    if (more == 0) {
      kinds_.erase(known);
      continue;
    }
    last.set_count(std::exchange(more, 0));
    out.push_back(std::move(last));
    ends_.push_back({now + limits_.every, std::move(end.key)});
  }
  return out;
}

std::vector<pb::AuditRecord> repetitions::take_all() {
  std::vector<pb::AuditRecord> out;
  for (auto& [key, one] : kinds_)
    if (one.more != 0) {
      one.last.set_count(one.more);
      out.push_back(std::move(one.last));
    }
  kinds_.clear();
  ends_.clear();
  return out;
}

} // namespace muster::audit
