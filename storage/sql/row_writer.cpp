#include "storage/sql/row_writer.hpp"

#include <set>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/keys.hpp"

namespace muster::storage::sql {

namespace {

using imports::record;
using role = cell::role;

constexpr std::size_t round_trip_bytes = 256U << 10U;

void append(std::string& list, std::string_view between,
            std::string_view item) {
  list.append(list.empty() ? "" : between).append(item);
}

std::string full_name(const record& one) {
  return std::string(imports::name_of(one.what_case())) + " "
         + imports::name_of(one);
}

/// Replaces the characters that take four bytes in UTF-8.
std::string without_emoji(std::string_view given) {
  std::string out;
  for (std::size_t at = 0; at < given.size(); ++at)
    if (static_cast<unsigned char>(given[at]) < 0xF0) {
      out += given[at];
    } else {
      out += "\xEF\xBF\xBD";
      at += 3;
    }
  return out;
}

/// Returns an error only for a value that does not fit, and rethrows all
/// others.
template <class Work>
auto if_it_fits(const Work& work) {
  auto done = guarded(work);
  if (!done && done.error().code != errc::out_of_range)
    throw state_error{done.error()};
  return done;
}

} // namespace

row_writer::row_writer(writer& to, const schema& tables,
                       std::string public_tenant)
    : to_(to), tables_(tables), public_tenant_(std::move(public_tenant)),
      now_ms_(to_unix_ms(system_clock().wall())) {}

const column_types& row_writer::columns_of(const std::string& table) const {
  const auto found = tables_.find(table);
  if (found == tables_.end())
    throw state_error{{errc::unavailable, "table " + table + " is missing"}};
  return found->second;
}

std::string row_writer::value_of(const cell& one, column_type column) {
  if (one.is == role::time && column.is_timestamp)
    return to_.timestamp_of(one.value);
  if (one.is == role::tenant && one.value == public_namespace)
    return to_.quote(public_tenant_);
  if (one.is == role::json && column.lacks_emoji)
    return to_.quote(without_emoji(one.value));
  if (one.is != role::remark)
    return to_.quote(one.value);
  const auto kept = one.value.substr(0, one.value.find('\0'));
  auto literal = to_.quote(column.lacks_emoji ? without_emoji(kept) : kept);
  return column.width == 0
             ? literal
             : "left(" + literal + ", " + std::to_string(column.width) + ")";
}

std::string row_writer::where(const cells& all) {
  std::string tests;
  for (const auto& each : all)
    if (each.is == role::tenant && each.value == public_namespace)
      append(tests, " AND ", "coalesce(tenant_id, '') IN ('', 'public')");
    else if (each.is_key())
      append(tests, " AND ",
             to_.equals(std::string(each.column), to_.quote(each.value)));
  return " WHERE " + tests;
}

/// Avoids ON CONFLICT, because the unique indexes differ between schemas and
/// ignore the spellings of public. The cursor's lock excludes other writers.
std::string row_writer::writing(const record& one, const cells& all) {
  const auto table = table_name(one.what_case());
  const auto& columns = columns_of(table);
  std::string names;
  std::string values;
  std::string changes;
  for (const auto& each : all) {
    const auto column = columns.find(each.column);
    if (column == columns.end())
      continue;
    const auto value = value_of(each, column->second);
    auto name = '"' + column->first + '"';
    append(names, ", ", name);
    append(values, ", ", value);
    if (!each.is_key() && !one.has_history())
      append(changes, ", ", name.append(" = ").append(value));
  }
  const auto found = where(all);
  if (one.has_history())
    return "INSERT INTO " + table + " (" + names + ", id) VALUES (" + values
           + ", coalesce((SELECT id FROM config_info" + found
           + " LIMIT 1), 0));";
  return (changes.empty() ? ""
                          : "UPDATE " + table + " SET " + changes + found + ";")
         + "INSERT INTO " + table + " (" + names + ") SELECT " + values
         + " FROM (SELECT 1) one WHERE NOT EXISTS (SELECT 1 FROM " + table
         + found + ");" + (one.has_config() ? tagging(one, found) : "");
}

std::string row_writer::untagging(const std::string& found) const {
  return to_.delete_from("config_tags_relation")
         + " WHERE id IN (SELECT id FROM config_info" + found + ");";
}

std::string row_writer::tagging(const record& one, const std::string& found) {
  auto out = untagging(found);
  std::set<std::string_view> seen;
  for (std::string_view rest = one.config().tags(); !rest.empty();)
    if (const auto tag = take_until(rest, ','); seen.insert(tag).second)
      out += "INSERT INTO config_tags_relation (id, tag_name, tag_type, "
             "data_id, group_id, tenant_id) SELECT id, "
             + value_of({"", std::string(tag), role::remark}, {})
             + ", '', data_id, group_id, tenant_id FROM config_info" + found
             + ";";
  return out;
}

/// Otherwise the next import would restore the gray from the old tables.
std::string row_writer::old_gray_removal(const std::string& name, cells all) {
  constexpr std::string_view tag_prefix = "tag_";
  std::erase_if(all,
                [](const cell& each) { return each.column == "gray_name"; });
  std::string table = "config_info_beta";
  if (name.starts_with(tag_prefix)) {
    table = "config_info_tag";
    all.push_back({"tag_id", name.substr(tag_prefix.size()), role::key});
  } else if (name != "beta") {
    return {};
  }
  return tables_.contains(table) ? "DELETE FROM " + table + where(all) + ";"
                                 : "";
}

/// Returns "" if no row can have such a key.
std::string row_writer::removal(const record& one, const cells& all) {
  const auto found = if_it_fits([&] { return where(all); });
  if (!found || one.has_history())
    return {};
  auto out = one.has_config() ? untagging(*found) : "";
  if (one.has_gray())
    out += old_gray_removal(one.name(), all);
  return out + "DELETE FROM " + table_name(one.what_case()) + *found + ";";
}

void row_writer::put(const record& one) {
  // Without this column, a gray's history would look like a formal version's.
  if (one.history().publish_type() == "gray"
      && !columns_of("his_config_info").contains("publish_type"))
    return;
  const auto all = to_cells(one, now_ms_);
  if (auto statements = if_it_fits([&] { return writing(one, all); })) {
    add({full_name(one), std::move(*statements), removal(one, all)});
  } else {
    skip(full_name(one), statements.error());
    remove(one);
  }
}

void row_writer::remove(const record& one) {
  add({full_name(one), removal(one, to_cells(one, now_ms_)), {}});
}

void row_writer::prune(const record& of, std::uint32_t kept) {
  if (const auto found =
          if_it_fits([&] { return where(to_cells(of, now_ms_)); }))
    add({full_name(of),
         "DELETE FROM his_config_info" + *found
             + " AND nid <= (SELECT nid FROM (SELECT nid FROM his_config_info"
             + *found + " ORDER BY nid DESC LIMIT 1 OFFSET "
             + std::to_string(kept) + ") newest_removed);",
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
  auto done =
      if_it_fits([&] { to_.run(statements + "RELEASE SAVEPOINT attempt"); });
  if (!done)
    to_.run("ROLLBACK TO SAVEPOINT attempt; RELEASE SAVEPOINT attempt");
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

} // namespace muster::storage::sql
