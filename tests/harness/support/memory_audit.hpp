#pragma once

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "actors/core/audit/ports.hpp"
#include "actors/core/audit/text.hpp"

namespace muster::test {

/// An audit log in memory: it keeps each record at once and unchanged.
class memory_audit final : public audit::recorder, public audit::table {
public:
  void add(pb::AuditRecord record) override {
    const std::lock_guard lock(mutex_);
    records_.push_back(std::move(record));
  }
  void read(audit::recorder::reader then) override {
    then(static_cast<audit::table*>(this));
  }

  /// What came since the last call.
  std::vector<pb::AuditRecord> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(records_, {});
  }

  result<void> add(std::span<pb::AuditRecord> records) override {
    const std::lock_guard lock(mutex_);
    records_.insert(records_.end(), records.begin(), records.end());
    return {};
  }
  result<void> sync() override { return {}; }
  result<void> forget_before(wall_time first) override {
    const std::lock_guard lock(mutex_);
    std::erase_if(records_, [&](const pb::AuditRecord& one) {
      return one.time_ms() < to_unix_ms(first);
    });
    return {};
  }
  result<void>
  visit(wall_time first, wall_time last,
        const std::function<bool(const pb::AuditRecord&)>& each) override {
    const std::lock_guard lock(mutex_);
    for (auto at = records_.rbegin(); at != records_.rend(); ++at)
      if (at->time_ms() >= to_unix_ms(first)
          && at->time_ms() <= to_unix_ms(last) && !each(*at))
        break;
    return {};
  }
  result<std::optional<pb::AuditRecord>> find(std::uint64_t id) override {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(records_, id, &pb::AuditRecord::id);
    return found == records_.end() ? std::nullopt : std::optional(*found);
  }
  result<pb::AuditCounts> count(wall_time first) override {
    pb::AuditCounts out;
    const std::lock_guard lock(mutex_);
    for (const auto& one : records_)
      if (one.time_ms() >= to_unix_ms(first))
        out.set_all(out.all() + 1);
    return out;
  }

private:
  std::mutex mutex_;
  std::vector<pb::AuditRecord> records_;
};

} // namespace muster::test
