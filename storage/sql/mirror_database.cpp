#include "storage/sql/mirror_database.hpp"

#include <algorithm>
#include <set>

#include "actors/core/base/text.hpp"
#include "storage/sql/leftovers.hpp"
#include "storage/sql/schema.hpp"
#include "storage/sql/source.hpp"

namespace muster::storage::sql {

namespace {

using imports::record;

/// The limits of one step of a comparison.
constexpr std::size_t compared_records_max = 500;
constexpr std::size_t compared_bytes_max = 8U << 20U;
/// Finding these reads all keys of a table, so they come in larger pages.
constexpr std::size_t extra_keys_max = 10'000;
constexpr std::size_t imported_keys_max = 100'000;

[[noreturn]] void foreign(const std::string& why) {
  throw state_error{
      {errc::permission_denied, "the database is not written: " + why}};
}

log_index cursor_in(const row& from) {
  return log_index{
      parse_number<std::uint64_t>(from.at("applied_index")).value_or(0)};
}

/// The condition that a row has these values, where NULL counts as empty.
std::string where_equal(writer& in, const row& values) {
  std::string out;
  for (const auto& [column, value] : values)
    out.append(out.empty() ? " WHERE " : " AND ")
        .append(
            in.equals(value.empty() ? "coalesce(" + column + ", '')" : column,
                      in.quote(value)));
  return out;
}

/// MySQL cannot delete by a subquery on the same table, nor run a statement
/// while it sends rows.
std::vector<row> keys_of(writer& in, const std::string& query) {
  std::vector<row> out;
  in.select_keys(query, [&out](const row& each) { out.push_back(each); });
  return out;
}

/// Deletes them now, because the history that shows their deletion will expire.
void delete_leftovers(writer& in) {
  using named = std::pair<std::string, std::string>;
  for (const auto& [table, more_keys] :
       {named{"config_info", ""}, named{"config_info_gray", ", gray_name"},
        named{"config_info_beta", ""}, named{"config_info_tag", ", tag_id"}}) {
    if (!in.has_table(table))
      continue;
    auto query = "SELECT data_id, group_id, tenant_id" + more_keys;
    query += " FROM " + table + " t WHERE " + is_leftover(in, table);
    for (const auto& each : keys_of(in, query)) {
      const auto rows = " FROM " + table + where_equal(in, each);
      if (table == "config_info")
        in.run(in.delete_from("config_tags_relation")
               + " WHERE id IN (SELECT id" + rows + ")");
      in.run("DELETE" + rows);
    }
  }
}

/// These return true at the end of their stage of a comparison.
bool compare_records(const state_reader& state, imports::record_kind kind,
                     std::string& after, reconciler& with) {
  std::size_t records = 0;
  std::size_t bytes = 0;
  bool is_complete = true;
  const auto from = after.empty() ? after : after + '\0';
  state.scan(imports::table_of(kind), from,
             [&](std::string_view key, std::string_view value) {
               with.add(mirror::record_of(kind, key, value),
                        reconciler::cause::comparison);
               after = key;
               bytes += value.size();
               is_complete = ++records < compared_records_max
                             && bytes < compared_bytes_max;
               return is_complete;
             });
  return is_complete;
}

/// The other stages have retried everything but history.
bool retry_pending(writer& in, partition_id partition, std::string& after,
                   reconciler& with) {
  const auto page = list_pending(in, partition, after, compared_records_max);
  for (const auto& each : page) {
    with.add(each.kind, each.key,
             each.kind == record::kHistory ? reconciler::cause::comparison
                                           : reconciler::cause::cleanup);
    after = each.id;
  }
  return page.size() < compared_records_max;
}

std::string tracking(partition_id partition, log_index at) {
  const auto number = std::to_string(partition.value);
  return "DELETE FROM muster_tracked WHERE partition_id = " + number
         + "; INSERT INTO muster_tracked (partition_id, applied_index) VALUES ("
         + number + ", " + std::to_string(at.value) + ");";
}

} // namespace

mirror_database::mirror_database(const char* product, opener open,
                                 std::uint64_t partitions)
    : product_(product), open_(std::move(open)), partitions_(partitions) {}

result<void> mirror_database::connect() {
  MUSTER_TRY(breaker_.admit());
  auto made = guarded(open_);
  if (made) {
    link_ = std::move(*made);
    // One connection serves all later calls, so there are no more trials.
    breaker_.reset();
    return {};
  }
  if (made.error().code == errc::unauthenticated)
    breaker_.reached();
  else if (made.error().code != errc::cancelled)
    breaker_.unreachable(made.error());
  return std::unexpected(made.error());
}

template <class Work>
auto mirror_database::connected(const Work& work) -> result<decltype(work())> {
  if (!link_)
    MUSTER_TRY(connect());
  auto done = guarded([&] { return work(); });
  if (!done)
    disconnect();
  return done;
}

void mirror_database::read_tables() {
  tables_ = read_schema(*link_);
  if (tables_.contains("config_info"))
    return;
  for (const auto& table : tables_)
    if (!is_ledger_table(table.first))
      foreign("it has a table " + table.first
              + " but no config_info, so it is not a Nacos database. Set "
                "db.url to an empty database");
}

/// Returns an empty list if the database is not a mirror.
mirror_database::cursors
mirror_database::read_cursors(const std::string& cluster) {
  read_tables();
  cursors out;
  if (!tables_.contains("muster_mirror"))
    return out;
  for (const auto& each :
       link_->run("SELECT * FROM muster_mirror ORDER BY partition_id")) {
    if (each.at("cluster_id") != cluster)
      foreign("it is the mirror of another cluster, or of this one before a "
              "restore or recovery. If that cluster still runs, set db.url to "
              "an empty database. Otherwise, an empty cluster imports it after "
              "DROP TABLE muster_mirror, and a cluster with data needs "
              "`musterctl database claim`");
    public_tenant_ = each.at("public_tenant");
    out.push_back(cursor_in(each));
  }
  if (!out.empty() && out.size() != partitions_ + 1)
    foreign("rows of muster_mirror were added or removed. Run `musterctl "
            "database claim`");
  return out;
}

bool mirror_database::has_rows() {
  return std::ranges::any_of(tables_, [this](const auto& table) {
    return !is_ledger_table(table.first)
           && !link_->run("SELECT 1 FROM " + table.first + " LIMIT 1").empty();
  });
}

void mirror_database::claim(const std::string& cluster, const cursors& at) {
  complete_schema(*link_);
  // Keep the existing spelling, which readers of the database expect.
  const auto spelling =
      link_->run("SELECT coalesce(max(tenant_id), 'public') AS name FROM "
                 "config_info WHERE tenant_id IN ('', 'public')");
  // The notes of a former owner say nothing about this cluster's data.
  link_->run("DELETE FROM muster_mirror; DELETE FROM muster_rows; "
             "DELETE FROM muster_pending; DELETE FROM muster_tracked");
  for (std::size_t p = 0; p < at.size(); ++p)
    link_->run(tracking(partition_id{p}, at[p])
               + "INSERT INTO muster_mirror (partition_id, cluster_id, "
                 "applied_index, public_tenant) VALUES ("
               + std::to_string(p) + ", " + link_->quote(cluster) + ", "
               + std::to_string(at[p].value) + ", "
               + link_->quote(spelling.at(0).at("name")) + ")");
  read_cursors(cluster);
}

/// The mirror may replace the rows that the cluster has imported, but not the
/// only copy of something that it has refused.
void mirror_database::track_imported_rows(row_writer& rows) {
  std::set<std::string> users;
  const auto was_imported = [&users](const record& one) {
    if (!imports::check(one)
        || (one.has_user() && one.user().password_hash().empty()))
      return false;
    if (one.has_user())
      users.insert(one.name());
    return !one.has_role() || users.contains(one.role().user());
  };
  const auto track = [&](imports::record_kind kind,
                         std::span<const std::string> keys) {
    std::vector<record> records;
    std::vector<const record*> wanted;
    records.reserve(keys.size());
    for (const auto& key : keys)
      wanted.push_back(&records.emplace_back(mirror::record_of(kind, key, "")));
    std::map<std::string, std::set<std::string>> digests;
    rows.read(wanted, false, [&](std::size_t, const record& found, const row&) {
      if (was_imported(found))
        digests[ledger_id(found)].insert(rows.digest(found));
    });
    row_ledger ledger(*link_, {});
    for (const auto& [id, of_rows] : digests)
      ledger.set_digest(id, combined_digest(of_rows));
    ledger.save();
  };
  for (const auto partition : {partition_id{0}, partition_id{1}})
    for (const auto kind : mirror::mirrored_kinds(partition))
      for (std::string after;;) {
        const auto keys = keys_in_database(kind, after, imported_keys_max,
                                           [](const record&) { return true; });
        for (std::size_t at = 0; at < keys.size();
             at += row_writer::keys_at_once)
          track(kind,
                std::span(keys).subspan(
                    at, std::min(row_writer::keys_at_once, keys.size() - at)));
        if (keys.size() < imported_keys_max)
          break;
        after = keys.back();
      }
}

result<bool> mirror_database::can_be_taken_over() {
  return connected([&] { return read_cursors({}).empty() && has_rows(); });
}

result<bool>
mirror_database::take_over(const std::string& cluster,
                           const imports::record_sink& take,
                           const std::function<result<cursors>()>& finish) {
  auto done = connected([&] {
    if (!link_->lock_schema(false))
      return false;
    // Creating tables later would end the snapshot in MySQL, and rows that a
    // running Nacos has written meanwhile would count as imported.
    if (read_cursors(cluster).empty()) {
      link_->begin(writer::isolation::read_committed);
      create_missing_tables(*link_);
      link_->run("COMMIT");
    }
    link_->begin(writer::isolation::repeatable_read);
    if (read_cursors(cluster).empty()) {
      cursors at(partitions_ + 1);
      if (has_rows()) {
        must(read_all(*link_, take));
        at = must(finish());
      }
      claim(cluster, at);
      delete_leftovers(*link_);
      std::vector<record> grays;
      must(read_old_grays(*link_, [&grays](const record& gray) {
        grays.push_back(gray);
        return result<void>{};
      }));
      row_writer rows(*link_, tables_, public_tenant_);
      for (const auto& gray : grays)
        rows.put(gray);
      rows.flush();
      track_imported_rows(rows);
    }
    link_->run("COMMIT");
    return true;
  });
  if (done.value_or(false))
    disconnect(); // releases the lock
  return done;
}

void mirror_database::add_ledger_tables() {
  if (!link_->lock_schema(true))
    throw state_error{{errc::unavailable, "another node is creating tables"}};
  link_->begin(writer::isolation::read_committed);
  create_missing_tables(*link_);
  link_->run("COMMIT");
  link_->unlock_schema();
  read_tables();
}

result<mirror_database::cursors>
mirror_database::attach(const std::string& cluster) {
  return connected([&] {
    link_->require_primary();
    auto found = read_cursors(cluster);
    if (!found.empty() && !has_ledger_tables(tables_))
      add_ledger_tables();
    if (!found.empty())
      return found;
    // A transaction that began before the wait might not see the new tables.
    if (!link_->lock_schema(true))
      throw state_error{
          {errc::unavailable, "another node is claiming the database"}};
    link_->begin(writer::isolation::read_committed);
    found = read_cursors(cluster);
    if (found.empty()) {
      if (has_rows())
        foreign("it has rows that are not this cluster's. Import them with "
                "`musterctl migrate --from URL`, and set db.url to an empty "
                "database. To "
                "keep this one, stop its other writers and run `musterctl "
                "database claim`");
      found.resize(partitions_ + 1);
      claim(cluster, found);
    }
    link_->run("COMMIT");
    link_->unlock_schema();
    return found;
  });
}

result<void>
mirror_database::adopt(const std::string& cluster,
                       const std::function<result<cursors>()>& positions) {
  return connected([&] {
    link_->require_primary();
    read_tables();
    if (!link_->lock_schema(true))
      throw state_error{
          {errc::unavailable, "another node is claiming the database"}};
    link_->begin(writer::isolation::read_committed);
    complete_schema(*link_);
    const auto before = link_->run(
        "SELECT * FROM muster_mirror ORDER BY partition_id FOR UPDATE");
    // With the lock, no cursor can move beyond these positions.
    auto at = must(positions());
    bool is_own = before.size() == at.size();
    for (std::size_t p = 0; before.size() == at.size() && p < at.size(); ++p) {
      const auto cursor = cursor_in(before[p]);
      is_own &= before[p].at("cluster_id") == cluster && cursor <= at[p];
      // An earlier cursor would write history a second time.
      at[p] = std::min(at[p], cursor);
    }
    if (!is_own)
      claim(cluster, at);
    // The database may have no public config left to show its spelling.
    if (!is_own && !before.empty())
      link_->run("UPDATE muster_mirror SET public_tenant = "
                 + link_->quote(before.front().at("public_tenant")));
    link_->run("COMMIT");
    link_->unlock_schema();
  });
}

result<void> mirror_database::send_heartbeat() {
  return connected([&] {
    link_->begin(writer::isolation::read_committed);
    link_->run("UPDATE muster_heartbeat SET beats = beats + 1; INSERT INTO "
               "muster_heartbeat (id, beats) SELECT 1, 0 FROM (SELECT 1) one "
               "WHERE NOT EXISTS (SELECT 1 FROM muster_heartbeat); COMMIT");
  });
}

result<std::string>
mirror_database::activity_of_others(const std::string& cluster) {
  return connected([&] {
    read_tables();
    std::string out;
    if (!tables_.contains("muster_mirror"))
      return out;
    // Version 0.3.0 sends no heartbeats, but its writes move the cursors.
    for (const auto& each :
         link_->run("SELECT applied_index FROM muster_mirror WHERE cluster_id "
                    "<> "
                    + link_->quote(cluster) + " ORDER BY partition_id"))
      out += each.at("applied_index") + ' ';
    if (!out.empty() && tables_.contains("muster_heartbeat"))
      for (const auto& each : link_->run("SELECT beats FROM muster_heartbeat"))
        out += each.at("beats");
    return out;
  });
}

result<std::vector<pending_counts>> mirror_database::count_pending() {
  return connected([&] {
    std::vector<pending_counts> out(partitions_ + 1);
    for (const auto& each :
         link_->run("SELECT partition_id, is_conflict, count(*) AS records "
                    "FROM muster_pending GROUP BY partition_id, is_conflict")) {
      const auto number = [&each](const char* column) {
        return parse_number<std::uint64_t>(each.at(column)).value_or(0);
      };
      if (const auto p = number("partition_id"); p < out.size())
        (number("is_conflict") != 0 ? out[p].conflicts : out[p].skipped) =
            number("records");
    }
    return out;
  });
}

result<log_index> mirror_database::lock(const std::string& cluster,
                                        partition_id partition) {
  return connected([&] {
    link_->begin(writer::isolation::read_committed);
    link_->require_primary();
    const auto of_partition =
        " WHERE partition_id = " + std::to_string(partition.value);
    const auto found = link_->run("SELECT applied_index FROM muster_mirror"
                                  + of_partition + " AND cluster_id = "
                                  + link_->quote(cluster) + " FOR UPDATE");
    if (found.empty())
      foreign("it is no longer this cluster's mirror. Set db.url to an empty "
              "database, or run `musterctl database claim`");
    cursor_ = cursor_in(found.front());
    const auto tracked =
        link_->run("SELECT applied_index FROM muster_tracked" + of_partition);
    is_tracked_ = !tracked.empty() && cursor_in(tracked.front()) == cursor_;
    return cursor_;
  });
}

/// Returns the lowest keys above `after`. It reads all keys, because the
/// database sorts them differently.
std::vector<std::string> mirror_database::keys_in_database(
    imports::record_kind kind, const std::string& after, std::size_t most,
    const std::function<bool(const record&)>& wanted) {
  std::string columns;
  for (const auto& each : to_cells(to_record(kind, {}), 0))
    if (each.is_key())
      columns.append(columns.empty() ? "" : ", ").append(each.column);
  std::set<std::string> lowest;
  link_->select_keys(
      "SELECT " + columns + " FROM " + table_name(kind), [&](const row& each) {
        const auto one = to_record(kind, each);
        if (auto key = mirror::mirrored_key(one); key > after && wanted(one))
          lowest.insert(std::move(key));
        if (lowest.size() > most)
          lowest.erase(std::prev(lowest.end()));
      });
  return {lowest.begin(), lowest.end()};
}

/// Handles one page of the rows that have no record. Returns true after the
/// last page.
bool mirror_database::compare_extra_rows(const mirror::backlog& of,
                                         const state_reader& state,
                                         imports::record_kind kind,
                                         std::string& after, reconciler& with,
                                         reconciler::cause why) {
  const auto keys =
      keys_in_database(kind, after, extra_keys_max, [&](const record& one) {
        return of.is_gone(state, one, partitions_);
      });
  for (const auto& key : keys)
    with.add(kind, key, why);
  if (!keys.empty())
    after = keys.back();
  return keys.size() < extra_keys_max;
}

/// Each kind has two stages: the cluster's records, and the rows without one.
void mirror_database::compare(const mirror::backlog& of,
                              const state_reader& state, comparison& progress,
                              reconciler& with) {
  const auto kinds = mirror::mirrored_kinds(of.partition());
  for (bool continues = true; continues && !progress.is_done;) {
    auto& after = progress.after;
    const auto at = progress.stage / 2;
    if (at == kinds.size())
      continues = retry_pending(*link_, of.partition(), after, with);
    else if (progress.stage % 2 == 0)
      continues = compare_records(state, kinds[at], after, with);
    else
      continues = compare_extra_rows(of, state, kinds[at], after, with,
                                     reconciler::cause::comparison);
    with.flush();
    if (continues) {
      after.clear();
      ++progress.stage;
      progress.is_done = at == kinds.size();
    }
  }
  progress.compared += with.found().compared;
  progress.remaining.add(with.found().remaining);
  progress.repaired.add(with.found().repaired);
}

void mirror_database::write_backlog(const mirror::backlog& work,
                                    const state_reader& state, row_writer& rows,
                                    reconciler& with) {
  using enum reconciler::cause;
  // Remove last, because a deletion's history row needs the config's ID.
  work.visit_written(state, [&](const record& one) { with.add(one, change); });
  work.visit_without_revision(state,
                              [&](const record& one) { with.add(one, sweep); });
  work.visit_removed(state, [&](const record& one) {
    with.add(one.what_case(), mirror::mirrored_key(one), change);
  });
  with.flush();
  work.visit_pruned(std::bind_front(&row_writer::prune, &rows));
  rows.flush();
  auto kinds = work.kinds_to_sweep();
  std::ranges::reverse(kinds); // delete roles before their users
  for (const auto kind : kinds) {
    std::string after;
    for (bool is_last = false; !is_last; with.flush())
      is_last = compare_extra_rows(work, state, kind, after, with, sweep);
  }
}

/// Works group by group, because SQL cannot compute a row's partition.
void mirror_database::trim_history(partition_id partition,
                                   std::uint64_t before_ms) {
  const auto is_old =
      "gmt_modified < " + link_->timestamp_of(std::to_string(before_ms));
  for (const auto& group :
       keys_of(*link_,
               "SELECT DISTINCT tenant_id, group_id FROM his_config_info WHERE "
                   + is_old))
    if (imports::partition_of(to_record(record::kHistory, group), partitions_)
        == partition)
      link_->run("DELETE FROM his_config_info" + where_equal(*link_, group)
                 + " AND " + is_old);
}

result<findings> mirror_database::commit(const mirror::backlog& work,
                                         const state_reader& state,
                                         log_index position,
                                         std::uint64_t kept_since_ms,
                                         comparison* progress) {
  return connected([&] {
    const auto partition = work.partition();
    row_writer rows(*link_, tables_, public_tenant_);
    reconciler changes(
        {*link_, rows, state, partition, mirror::repair::safe, !is_tracked_});
    write_backlog(work, state, rows, changes);
    if (work.trims() && partition.value != 0)
      trim_history(partition, mirror::history_begin_ms(state, kept_since_ms));
    auto out = changes.found();
    out.repaired = {}; // a sweep deletes what the cluster has deleted
    bool starts_tracking = false;
    if (progress != nullptr) {
      reconciler others({*link_, rows, state, partition, progress->allowed});
      compare(work, state, *progress, others);
      out.repaired = others.found().repaired;
      out.skipped.add(others.found().skipped);
      out.conflicts.add(others.found().conflicts);
      out.pending_changed |= others.found().pending_changed;
      starts_tracking = !is_tracked_ && progress->is_done;
    }
    // A comparison of an idle partition writes nothing.
    const bool moves = progress == nullptr || !work.is_empty();
    std::string last;
    if (moves)
      last = "UPDATE muster_mirror SET written_at = now(), applied_index = "
             + std::to_string(position.value)
             + " WHERE partition_id = " + std::to_string(partition.value) + ";";
    if (starts_tracking || (moves && is_tracked_))
      last += tracking(partition, moves ? position : cursor_);
    link_->require_primary();
    link_->run(last + "COMMIT");
    out.cursor = moves ? position : cursor_;
    return out;
  });
}

} // namespace muster::storage::sql
