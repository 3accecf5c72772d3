#include "storage/sql/mirror_database.hpp"

#include <algorithm>

#include "actors/core/base/text.hpp"
#include "storage/sql/leftovers.hpp"
#include "storage/sql/schema.hpp"
#include "storage/sql/source.hpp"

namespace muster::storage::sql {

namespace {

using imports::record;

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

} // namespace

mirror_database::mirror_database(const char* product, opener open,
                                 std::uint64_t partitions)
    : product_(product), open_(std::move(open)), partitions_(partitions) {}

result<void> mirror_database::connect() {
  if (auto admitted = breaker_.admit(); !admitted)
    return admitted;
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
    if (const auto made = connect(); !made)
      return std::unexpected(made.error());
  auto done = guarded([&] { return work(); });
  if (!done)
    disconnect();
  return done;
}

/// Returns an empty list if the database is not a mirror.
mirror_database::cursors
mirror_database::read_cursors(const std::string& cluster) {
  tables_ = read_schema(*link_);
  if (!tables_.empty() && !tables_.contains("config_info"))
    foreign("it has a table " + tables_.begin()->first
            + " but no config_info, so it is not a Nacos database. Set db.url "
              "to an empty database");
  cursors out;
  if (!tables_.contains("muster_mirror"))
    return out;
  for (const auto& each :
       link_->run("SELECT * FROM muster_mirror ORDER BY partition_id")) {
    if (each.at("cluster_id") != cluster)
      foreign("it is the mirror of another cluster, or of this one before a "
              "restore or recovery. Set db.url to an empty database. To import "
              "this one into an empty cluster, run DROP TABLE muster_mirror");
    public_tenant_ = each.at("public_tenant");
    out.push_back(cursor_in(each));
  }
  if (!out.empty() && out.size() != partitions_ + 1)
    foreign("rows of muster_mirror were added or removed. Set db.url to an "
            "empty database");
  return out;
}

bool mirror_database::has_rows() {
  return std::ranges::any_of(tables_, [this](const auto& table) {
    return !link_->run("SELECT 1 FROM " + table.first + " LIMIT 1").empty();
  });
}

void mirror_database::claim(const std::string& cluster, const cursors& at) {
  complete_schema(*link_);
  // Keep the existing spelling, which readers of the database expect.
  const auto spelling =
      link_->run("SELECT coalesce(max(tenant_id), 'public') AS name FROM "
                 "config_info WHERE tenant_id IN ('', 'public')");
  for (std::size_t p = 0; p < at.size(); ++p)
    link_->run("INSERT INTO muster_mirror (partition_id, cluster_id, "
               "applied_index, public_tenant) VALUES ("
               + std::to_string(p) + ", " + link_->quote(cluster) + ", "
               + std::to_string(at[p].value) + ", "
               + link_->quote(spelling.at(0).at("name")) + ")");
  read_cursors(cluster);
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
    }
    link_->run("COMMIT");
    return true;
  });
  if (done.value_or(false))
    disconnect(); // releases the lock
  return done;
}

result<mirror_database::cursors>
mirror_database::attach(const std::string& cluster) {
  return connected([&] {
    auto found = read_cursors(cluster);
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
                "musterctl migrate, and set db.url to an empty database");
      found.resize(partitions_ + 1);
      claim(cluster, found);
    }
    link_->run("COMMIT");
    link_->unlock_schema();
    return found;
  });
}

result<log_index> mirror_database::lock(const std::string& cluster,
                                        partition_id partition) {
  return connected([&] {
    link_->begin(writer::isolation::read_committed);
    const auto found =
        link_->run("SELECT applied_index FROM muster_mirror WHERE cluster_id = "
                   + link_->quote(cluster) + " AND partition_id = "
                   + std::to_string(partition.value) + " FOR UPDATE");
    if (found.empty())
      foreign("it is no longer this cluster's mirror");
    return cursor_in(found.front());
  });
}

void mirror_database::sweep(const mirror::backlog& work,
                            const state_reader& state, row_writer& rows) {
  auto kinds = work.kinds_to_sweep();
  std::ranges::reverse(kinds); // delete roles before their users
  for (const auto kind : kinds) {
    std::string keys;
    for (const auto& each : to_cells(to_record(kind, {}), 0))
      if (each.is_key())
        keys.append(keys.empty() ? "" : ", ").append(each.column);
    std::vector<record> gone;
    link_->select_keys("SELECT " + keys + " FROM " + table_name(kind),
                       [&](const row& each) {
                         auto one = to_record(kind, each);
                         if (work.is_gone(state, one, partitions_))
                           gone.push_back(std::move(one));
                       });
    for (const auto& one : gone)
      rows.remove(one);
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

result<left_out> mirror_database::commit(const mirror::backlog& work,
                                         const state_reader& state,
                                         log_index position,
                                         std::uint64_t kept_since_ms) {
  return connected([&] {
    row_writer rows(*link_, tables_, public_tenant_);
    // Remove last, because a deletion's history row needs the config's ID.
    work.visit_written(state, [&](const record& one) { rows.put(one); });
    work.visit_removed(state, [&](const record& one) { rows.remove(one); });
    work.visit_pruned(std::bind_front(&row_writer::prune, &rows));
    sweep(work, state, rows);
    rows.flush();
    if (work.trims() && work.partition().value != 0)
      trim_history(work.partition(),
                   mirror::history_begin_ms(state, kept_since_ms));
    link_->run("UPDATE muster_mirror SET written_at = now(), applied_index = "
               + std::to_string(position.value) + " WHERE partition_id = "
               + std::to_string(work.partition().value) + "; COMMIT");
    return rows.skipped();
  });
}

} // namespace muster::storage::sql
