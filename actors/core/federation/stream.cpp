#include "actors/core/federation/stream.hpp"

#include <utility>

#include "actors/core/base/hash.hpp"

namespace muster::federation {

namespace {

std::uint32_t bucket_of_entry(std::string_view key) {
  return static_cast<std::uint32_t>(stable_hash(key) % bucket_count);
}

std::vector<std::uint64_t> bucket_sums(const listing& all) {
  std::vector<std::uint64_t> out(bucket_count);
  for (const auto& [key, digest] : all)
    if (digest != 0)
      out[bucket_of_entry(key)] += stable_hash(key, digest);
  return out;
}

} // namespace

// -- journal ------------------------------------------------------------------

void journal::note(const std::string& key) {
  const auto [at, is_new] = sequences_.try_emplace(key);
  if (!is_new)
    keys_.erase(at->second);
  at->second = ++last_;
  keys_.emplace_hint(keys_.end(), last_, &at->first);
  if (keys_.size() <= keys_max_)
    return;
  const auto oldest = keys_.extract(keys_.begin());
  forgotten_ = oldest.key();
  sequences_.erase(sequences_.find(*oldest.mapped()));
}

void journal::forget_all() {
  keys_.clear();
  sequences_.clear();
  forgotten_ = ++last_;
}

wire::Cursor journal::head() const {
  wire::Cursor out;
  out.set_journal(id_);
  out.set_sequence(last_);
  return out;
}

bool journal::covers(const wire::Cursor& from) const {
  return from.journal() == id_ && from.sequence() >= forgotten_
         && from.sequence() <= last_;
}

std::vector<std::string> journal::take(wire::Cursor& from,
                                       std::size_t most) const {
  std::vector<std::string> out;
  for (auto at = keys_.upper_bound(from.sequence());
       at != keys_.end() && out.size() < most; ++at) {
    out.push_back(*at->second);
    from.set_sequence(at->first);
  }
  return out;
}

// -- sender -------------------------------------------------------------------

sender::sender(wire::Cursor from, const listing& own,
               const wire::Follow& theirs)
    : cursor_(std::move(from)), unreported_buckets_(std::in_place),
      unsent_(std::in_place) {
  const auto sums = bucket_sums(own);
  const auto differs = [&](std::uint32_t bucket) {
    return std::cmp_greater_equal(bucket, theirs.sums_size())
           || theirs.sums(static_cast<int>(bucket)) != sums[bucket];
  };
  for (std::uint32_t bucket = 0; bucket < bucket_count; ++bucket)
    if (differs(bucket))
      unreported_buckets_->push_back(bucket);
  for (const auto& [key, digest] : own)
    if (differs(bucket_of_entry(key)))
      unsent_->push_back(key);
}

std::optional<sender::step> sender::next(const journal& changes,
                                         std::size_t keys_max) {
  step out;
  if (const auto buckets = std::exchange(unreported_buckets_, std::nullopt)) {
    out.first.set_begins_comparison(true);
    out.first.mutable_buckets()->Add(buckets->begin(), buckets->end());
  }
  if (unsent_) {
    for (; !unsent_->empty() && out.keys.size() < keys_max;
         unsent_->pop_front())
      out.keys.push_back(std::move(unsent_->front()));
    if (!unsent_->empty())
      return out;
    unsent_.reset();
    out.last.set_ends_comparison(true);
  } else if (changes.covers(cursor_)) {
    out.keys = changes.take(cursor_, keys_max);
  } else {
    return std::nullopt;
  }
  *out.last.mutable_cursor() = cursor_;
  out.last.set_is_current(cursor_.sequence() == changes.head().sequence());
  return out;
}

// -- receiver -----------------------------------------------------------------

void receiver::compare(listing stored, wire::Follow& request) {
  const auto sums = bucket_sums(stored);
  request.mutable_sums()->Assign(sums.begin(), sums.end());
  unconfirmed_ = std::move(stored);
}

void receiver::add(wire::Batch batch) {
  if (batch.begins_comparison()) {
    const std::set<std::uint32_t> differing(batch.buckets().begin(),
                                            batch.buckets().end());
    std::erase_if(unconfirmed_, [&](const auto& each) {
      return !differing.contains(bucket_of_entry(each.first));
    });
  }
  for (auto& entry : *batch.mutable_entries()) {
    unconfirmed_.erase(entry.key());
    due_.absent.erase(entry.key());
    auto& slot = due_.entries[entry.key()];
    slot = std::move(entry);
  }
  if (batch.ends_comparison()) {
    for (const auto& [key, digest] : std::exchange(unconfirmed_, {})) {
      due_.entries[key].set_key(key);
      due_.absent.insert(key);
    }
    due_.ends_comparison = true;
  }
  if (batch.has_cursor())
    due_.cursor = batch.cursor();
  due_.is_current = due_.is_current || batch.is_current();
}

} // namespace muster::federation
