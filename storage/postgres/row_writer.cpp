#include "storage/postgres/row_writer.hpp"

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"

namespace muster::storage::postgres {

namespace {

using imports::record;
using role = sql::cell::role;

constexpr std::size_t round_trip_bytes = 256U << 10U;

void append(std::string& list, std::string_view between,
            std::string_view item) {
  list.append(list.empty() ? "" : between).append(item);
}

std::string full_name(const record& one) {
  return std::string(imports::name_of(one.what_case())) + " "
         + imports::name_of(one);
}

std::string untagging(const std::string& found) {
  return "DELETE FROM config_tags_relation WHERE id IN (SELECT id FROM "
         "config_info"
         + found + ");";
}

/// Returns an error only for a value that does not fit, and rethrows all
/// others.
template <class Work>
auto if_it_fits(const Work& work) {
  auto done = sql::guarded(work);
  if (!done && done.error().code != errc::out_of_range)
    throw state_error{done.error()};
  return done;
}

} // namespace

std::string timestamp_of(const std::string& unix_ms) {
  return "to_timestamp(" + unix_ms + " / 1000.0)";
}

row_writer::row_writer(connection& to, const schema& tables,
                       std::string public_tenant)
    : to_(to), tables_(tables), public_tenant_(std::move(public_tenant)),
      now_ms_(to_unix_ms(system_clock().wall())) {}

const column_types& row_writer::columns_of(const std::string& table) const {
  const auto found = tables_.find(table);
  if (found == tables_.end())
    throw state_error{{errc::unavailable, "table " + table + " is missing"}};
  return found->second;
}

std::string row_writer::value_of(const sql::cell& one, column_type column) {
  if (one.is == role::time && column.is_timestamp)
    return timestamp_of(one.value);
  if (one.is == role::tenant && one.value == public_namespace)
    return to_.quote(public_tenant_);
  if (one.is != role::remark)
    return to_.quote(one.value);
  auto text = to_.quote(one.value.substr(0, one.value.find('\0')));
  return column.width == 0
             ? text
             : "left(" + text + ", " + std::to_string(column.width) + ")";
}

std::string row_writer::where(const cells& all) {
  std::string tests;
  for (const auto& each : all)
    if (each.is == role::tenant && each.value == public_namespace)
      append(tests, " AND ", "coalesce(tenant_id, '') IN ('', 'public')");
    else if (each.is_key())
      append(tests, " AND ",
             std::string(each.column) + " = " + to_.quote(each.value));
  return " WHERE " + tests;
}

/// Avoids ON CONFLICT, because the unique indexes differ between schemas and
/// ignore the spellings of public. The cursor's lock excludes other writers.
std::string row_writer::writing(const record& one, const cells& all) {
  const auto table = sql::table_name(one.what_case());
  const auto& columns = columns_of(table);
  std::string names;
  std::string values;
  std::string changes;
  for (const auto& each : all) {
    const auto column = columns.find(each.column);
    if (column == columns.end())
      continue;
    const auto value = value_of(each, column->second);
    append(names, ", ", each.column);
    append(values, ", ", value);
    if (!each.is_key() && !one.has_history())
      append(changes, ", ", column->first + " = " + value);
  }
  const auto found = where(all);
  if (one.has_history())
    return "INSERT INTO " + table + " (" + names + ", id) VALUES (" + values
           + ", coalesce((SELECT id FROM config_info" + found
           + " LIMIT 1), 0));";
  return (changes.empty() ? "" : "UPDATE " + table + " SET " + changes + found)
         + ";INSERT INTO " + table + " (" + names + ") SELECT " + values
         + " WHERE NOT EXISTS (SELECT 1 FROM " + table + found + ");"
         + (one.has_config() ? tagging(one, found) : "");
}

std::string row_writer::tagging(const record& one, const std::string& found) {
  if (one.config().tags().empty())
    return untagging(found);
  return untagging(found)
         + "INSERT INTO config_tags_relation (id, tag_name, tag_type, data_id, "
           "group_id, tenant_id) SELECT id, tag, '', data_id, group_id, "
           "tenant_id FROM config_info, (SELECT tag, min(n) AS place FROM "
           "unnest(string_to_array("
         + value_of({"", one.config().tags(), role::remark}, {})
         + ", ',')) WITH ORDINALITY AS given(tag, n) GROUP BY tag) tags" + found
         + " ORDER BY place;";
}

/// Returns "" if no row can have such a key.
std::string row_writer::removal(const record& one, const cells& all) {
  const auto found = if_it_fits([&] { return where(all); });
  if (!found || one.has_history())
    return {};
  auto out = one.has_config() ? untagging(*found) : "";
  // Otherwise the next import would restore the gray from the old tables.
  for (const auto& [table, name] :
       {std::pair{"config_info_beta", "'beta'::text"},
        {"config_info_tag", "'tag_' || tag_id"}})
    if (one.has_gray() && tables_.contains(table))
      out += std::string("DELETE FROM ") + table
             + " WHERE EXISTS (SELECT 1 FROM (SELECT " + name
             + " AS gray_name) named" + *found + ");";
  return out + "DELETE FROM " + sql::table_name(one.what_case()) + *found + ";";
}

void row_writer::put(const record& one) {
  // Without this column, a gray's history would look like a formal version's.
  if (one.history().publish_type() == "gray"
      && !columns_of("his_config_info").contains("publish_type"))
    return;
  const auto all = sql::to_cells(one, now_ms_);
  if (auto text = if_it_fits([&] { return writing(one, all); })) {
    add({full_name(one), std::move(*text), removal(one, all)});
  } else {
    skip(full_name(one), text.error());
    remove(one);
  }
}

void row_writer::remove(const record& one) {
  add({full_name(one), removal(one, sql::to_cells(one, now_ms_)), {}});
}

void row_writer::prune(const record& of, std::uint32_t kept) {
  if (const auto found =
          if_it_fits([&] { return where(sql::to_cells(of, now_ms_)); }))
    add({full_name(of),
         "DELETE FROM his_config_info WHERE nid IN (SELECT nid FROM "
         "his_config_info"
             + *found + " ORDER BY nid DESC OFFSET " + std::to_string(kept)
             + ");",
         {}});
}

void row_writer::add(change one) {
  if (one.statements.empty())
    return;
  waiting_bytes_ += one.statements.size();
  waiting_.push_back(std::move(one));
  if (waiting_bytes_ >= round_trip_bytes)
    flush();
}

result<void> row_writer::attempt(const std::string& statements) {
  // A separate call, because text outside the database's encoding fails a whole
  // call.
  to_.run("SAVEPOINT attempt");
  auto done = if_it_fits([&] { to_.run(statements + "RELEASE attempt"); });
  if (!done)
    to_.run("ROLLBACK TO attempt; RELEASE attempt");
  return done;
}

void row_writer::flush() {
  const auto changes = std::exchange(waiting_, {});
  waiting_bytes_ = 0;
  std::string all;
  for (const auto& each : changes)
    all += each.statements;
  if (all.empty() || attempt(all))
    return;
  for (const auto& each : changes)
    if (const auto done = attempt(each.statements); !done) {
      skip(each.name, done.error());
      // It fails only for a key that no row can have.
      std::ignore = attempt(each.otherwise);
    }
}

void row_writer::skip(const std::string& name, const error& why) {
  if (skipped_.count++ == 0)
    skipped_.first = name + ": " + why.message;
}

} // namespace muster::storage::postgres
