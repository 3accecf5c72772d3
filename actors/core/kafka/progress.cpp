#include "actors/core/kafka/progress.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/model/memquorum/rules.hpp"

namespace muster::kafka {

namespace {

namespace rules = model::memory;

constexpr milliseconds ask_again_after{5'000};

auto order_of(const progress::position& one) {
  return std::pair(one.epoch(), one.offset());
}

result<void> check_record(const rules::owned_key& whose, const record& one) {
  if (auto fine = rules::check_key(whose.user, whose.key); !fine || !one.value)
    return fine;
  return rules::check_value(*one.value);
}

void add(pb::memory::Consumed& to, const rules::owned_key& whose,
         const record& one) {
  auto& added = *to.add_records();
  added.set_offset(one.offset);
  auto& write = *added.mutable_write();
  write.set_user(std::string(whose.user));
  write.set_key(std::string(whose.key));
  if (one.value)
    write.set_value(*one.value);
}

} // namespace

progress::progress(const std::string& topic, std::int32_t partition,
                   std::span<const pb::memory::Found> stored) {
  position none;
  none.set_topic(topic);
  none.set_partition(partition);
  none.set_offset(-1);
  std::vector<position> each;
  for (const auto& found : stored) {
    const auto its =
        std::ranges::find(found.positions(), partition, &position::partition);
    each.push_back(its == found.positions().end() ? none : *its);
  }
  newest_ = std::ranges::max(each, {}, order_of);
  none.set_epoch(newest_.epoch());
  for (auto& one : each) {
    if (one.epoch() != newest_.epoch())
      one = none;
    shards_.push_back(one.offset());
  }
  done_ = std::ranges::min(each, {}, order_of);
}

bool progress::needs_verification(std::int64_t offset, steady_time now) const {
  return newest_.offset() >= 0 && (offset < next() || now >= sure_until_);
}

bool progress::is_check_due(steady_time now) const {
  return newest_.offset() >= 0 && now >= check_at_;
}

void progress::checked(steady_time now, bool has_response) {
  check_at_ = now + (has_response ? check_every : ask_again_after);
  if (has_response)
    sure_until_ = now + silence;
}

void progress::start_over() {
  newest_.set_epoch(newest_.epoch() + 1);
  newest_.set_offset(-1);
  newest_.clear_mark();
  done_ = newest_;
  // This is below -1, because no shard has seen the new epoch yet.
  std::ranges::fill(shards_, -2);
}

progress::plan progress::plan_for(std::span<const record> records) const {
  plan out;
  out.through = done_;
  out.through.set_offset(records.back().offset);
  out.through.set_mark(records.back().mark());
  std::map<std::uint32_t, pb::memory::Change> parts;
  for (const auto& one : records) {
    const auto whose =
        rules::split_key(one.key ? *one.key : std::string_view{});
    const auto shard = rules::shard_of(whose.user, shards_.size());
    if (const auto fine = check_record(whose, one); !fine) {
      if (one.offset > newest_.offset())
        out.refusals.push_back("offset " + std::to_string(one.offset)
                               + " of partition "
                               + std::to_string(one.partition)
                               + " was skipped: " + fine.error().message);
    } else if (one.offset > shards_[shard]) {
      add(*parts[shard].mutable_consumed(), whose, one);
    }
  }
  for (auto& [shard, change] : parts) {
    *change.mutable_consumed()->mutable_through() = out.through;
    out.changes.push_back({shard, std::move(change)});
  }
  return out;
}

progress::plan progress::plan_to_level() const {
  plan out;
  out.through = done_;
  pb::memory::Change change;
  *change.mutable_consumed()->mutable_through() = done_;
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard)
    if (shards_[shard] < done_.offset())
      out.changes.push_back({shard, change});
  return out;
}

void progress::applied(const plan& completed) {
  for (const auto& change : completed.changes)
    shards_[change.shard] = completed.through.offset();
  done_ = std::ranges::max(done_, completed.through, {}, order_of);
  newest_ = std::ranges::max(newest_, completed.through, {}, order_of);
}

} // namespace muster::kafka
