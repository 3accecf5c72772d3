#include "storage/sql/reconciler.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/mirror/backlog.hpp"

namespace muster::storage::sql {

namespace {

using mirror::row_action;

constexpr std::size_t examples_max = 20;
constexpr std::size_t reconciled_bytes_at_once = 1U << 20U;

bool writes_row(row_action action) {
  return action == row_action::write || action == row_action::save_and_write;
}

/// Ignores the texts that a column may shorten.
bool has_same_content(const imports::record& a, const imports::record& b) {
  if (a.has_config())
    return a.config().md5() == b.config().md5();
  if (a.has_gray())
    return a.gray().md5() == b.gray().md5()
           && a.gray().expression() == b.gray().expression();
  return a.has_space();
}

std::string describe_difference(const mirror::row_facts& row,
                                row_action action) {
  if (action == row_action::conflict || action == row_action::save_and_write)
    return row.is_in_cluster ? "changed by another writer"
                             : "added by another writer";
  if (!row.is_in_database)
    return "missing in the database";
  return row.is_in_cluster ? "outdated in the database"
                           : "deleted in the cluster";
}

} // namespace

void findings::list::add(const imports::record& entry, std::string problem) {
  ++count;
  if (examples.size() < examples_max)
    examples.push_back({std::string(imports::name_of(entry.what_case())),
                        imports::name_of(entry), std::move(problem)});
}

void findings::list::add(const list& more) {
  count += more.count;
  for (const auto& each : more.examples)
    if (examples.size() < examples_max)
      examples.push_back(each);
}

void reconciler::add(const imports::record& current, cause why) {
  enqueue(current, true, why);
}

void reconciler::add(imports::record_kind kind, std::string_view key,
                     cause why) {
  if (const auto current = mirror::find_record(with_.state, kind, key))
    enqueue(*current, true, why);
  else
    enqueue(mirror::record_of(kind, key, ""), false, why);
}

void reconciler::enqueue(const imports::record& entry, bool exists, cause why) {
  auto id = ledger_id(entry);
  // Two spellings of a permission share their rows.
  if (!waiting_ids_.insert(id).second)
    return;
  waiting_.push_back(
      {entry,
       std::move(id),
       why,
       {.is_in_cluster = exists, .has_changed = why == cause::change}});
  waiting_bytes_ += entry.ByteSizeLong();
  if (waiting_.size() >= row_writer::keys_at_once
      || waiting_bytes_ >= reconciled_bytes_at_once)
    flush();
}

void reconciler::inspect_row(item& of, const imports::record& found) {
  auto& rows = with_.rows;
  of.digests.insert(rows.digest(found));
  const bool is_equal = of.facts.is_in_cluster && rows.stores(found, of.one);
  // A public config may have two rows. An import takes the newer one.
  const auto written_ms = found.has_gray() ? found.gray().modify_time_ms()
                                           : found.config().modify_time_ms();
  if (!of.facts.is_in_database || written_ms > of.newest_row_ms
      || (written_ms == of.newest_row_ms && is_equal)) {
    of.facts.is_equal = is_equal;
    of.newest_row_ms = written_ms;
  }
  of.facts.is_in_database = true;
  of.has_other_content |= !has_same_content(found, of.one);
  // A permission has only its key, so it can differ only in its spelling.
  if (is_equal || (found.has_permission() && of.facts.is_in_cluster)
      || (of.digests.size() == 1 && is_noted(of)))
    return;
  if (!mirror::was_replaced(with_.state, found,
                            [&](const imports::record& version) {
                              return rows.stores(found, version);
                            }))
    of.has_unknown_row = true;
}

void reconciler::inspect(items& batch, const row_ledger& ledger, bool locks) {
  std::vector<const imports::record*> keys;
  for (auto& each : batch) {
    each.facts.is_in_database = each.facts.is_equal = false;
    each.noted = ledger.find(each.id);
    each.has_unknown_row = each.has_other_content = false;
    each.digests.clear();
    keys.push_back(&each.one);
  }
  with_.rows.read(
      keys, locks,
      [&](std::size_t at, const imports::record& found,
          const row& /*columns*/) { inspect_row(batch[at], found); });
  std::erase_if(batch, [](const item& each) {
    return each.why == cause::cleanup
           && (each.facts.is_in_cluster || each.facts.is_in_database);
  });
  for (auto& each : batch)
    decide(each);
}

/// Whether the rows are what the mirror last wrote. If their content differs
/// without a change in the log, the cluster's disks were rolled back, and the
/// rows are the only copy of newer data.
bool reconciler::is_noted(const item& entry) {
  const bool was_skipped =
      !entry.noted.problem.empty() && !entry.noted.is_conflict;
  return combined_digest(entry.digests) == entry.noted.digest
         && (entry.why != cause::comparison || was_skipped
             || (entry.facts.is_in_cluster && !entry.has_other_content));
}

void reconciler::decide(item& entry) const {
  entry.facts.is_from_cluster =
      !entry.has_unknown_row || is_noted(entry)
      || (with_.trusts_changed_rows && entry.facts.has_changed
          && !entry.noted.is_conflict);
  entry.action = mirror::action_for(entry.facts, with_.allowed);
}

void reconciler::write(items& batch) {
  std::vector<const imports::record*> keys;
  std::vector<item*> written;
  for (auto& each : batch) {
    if (each.action == row_action::save_and_write
        && !with_.rows.save_copy(each.one))
      each.action = row_action::conflict;
    if (!writes_row(each.action))
      continue;
    if (each.facts.is_in_cluster)
      with_.rows.put(each.one);
    else
      with_.rows.remove(each.one);
    each.digests.clear();
    keys.push_back(&each.one);
    written.push_back(&each);
  }
  with_.rows.flush();
  // Only the database knows exactly what it has made of the values.
  with_.rows.read(
      keys, false,
      [&](std::size_t at, const imports::record& found, const row&) {
        written[at]->digests.insert(with_.rows.digest(found));
      });
}

void reconciler::record_written(const item& entry, const std::string* refusal,
                                row_ledger& ledger) {
  ledger.set_digest(entry.id, combined_digest(entry.digests));
  if (refusal == nullptr) {
    ledger.clear_pending(entry.id);
    if (!entry.facts.has_changed)
      found_.repaired.add(entry.one,
                          describe_difference(entry.facts, entry.action));
    return;
  }
  // Nobody can change history to make it fit, so an operator can give it up.
  if (entry.one.has_history() && with_.allowed == mirror::repair::all) {
    ledger.clear_pending(entry.id);
    found_.repaired.add(entry.one, "left out for good: " + *refusal);
    return;
  }
  const auto& before = entry.noted;
  if (entry.facts.has_changed || before.problem.empty() || before.is_conflict)
    found_.skipped.add(entry.one, *refusal);
  found_.remaining.add(entry.one, "skipped: " + *refusal);
  ledger.set_pending(entry.one, with_.partition, *refusal, false);
}

void reconciler::record_unwritten(const item& entry, row_ledger& ledger) {
  if (entry.action == row_action::none) {
    ledger.set_digest(entry.id, combined_digest(entry.digests));
    ledger.clear_pending(entry.id);
    return;
  }
  const auto& before = entry.noted;
  const auto problem = describe_difference(entry.facts, entry.action);
  if (entry.action == row_action::report) {
    found_.remaining.add(entry.one, before.problem.empty() || before.is_conflict
                                        ? problem
                                        : "skipped: " + before.problem);
    return;
  }
  if (!before.is_conflict)
    found_.conflicts.add(entry.one, problem);
  found_.remaining.add(entry.one, problem);
  ledger.set_pending(entry.one, with_.partition, problem, true);
}

void reconciler::flush() {
  auto batch = std::exchange(waiting_, {});
  const auto ids = std::exchange(waiting_ids_, {});
  waiting_bytes_ = 0;
  if (batch.empty())
    return;
  row_ledger ledger(with_.link, {ids.begin(), ids.end()});
  // Locks keep other writers out between the check and the write. Most
  // comparisons write nothing, and should not pay for them.
  const bool locks = batch.front().facts.has_changed;
  inspect(batch, ledger, locks);
  if (!locks && std::ranges::any_of(batch, writes_row, &item::action))
    inspect(batch, ledger, true);
  write(batch);
  const auto refusals = with_.rows.take_refusals();
  for (const auto& each : batch) {
    const auto refusal = refusals.find(each.id);
    if (writes_row(each.action))
      record_written(
          each, refusal == refusals.end() ? nullptr : &refusal->second, ledger);
    else
      record_unwritten(each, ledger);
  }
  found_.compared += batch.size();
  found_.pending_changed |= ledger.save();
}

} // namespace muster::storage::sql
