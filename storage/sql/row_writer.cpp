#include "storage/sql/row_writer.hpp"

#include <algorithm>
#include <set>

#include <boost/json.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/keys.hpp"
#include "storage/sql/row_ledger.hpp"
#include "storage/sql/source.hpp"

namespace muster::storage::sql {

namespace {

using imports::record;
using role = cell::role;

constexpr std::size_t round_trip_bytes = 256U << 10U;

void append(std::string& list, std::string_view between,
            std::string_view item) {
  list.append(list.empty() ? "" : between).append(item);
}

std::string resource_as(const std::string& resource,
                        std::string_view public_spelling) {
  record one;
  one.mutable_permission()->set_resource(resource);
  return imports::with_public_as(std::move(one), public_spelling)
      .permission()
      .resource();
}

/// In their order, without empty and repeated ones.
std::vector<std::string> tags_of(const record& one) {
  std::vector<std::string> out;
  std::set<std::string_view> seen;
  for (std::string_view rest = one.config().tags(); !rest.empty();)
    if (const auto tag = take_until(rest, ',');
        !tag.empty() && seen.insert(tag).second)
      out.emplace_back(tag);
  return out;
}

/// Nacos counts the usage itself, and derives the MD5 from the content.
bool is_compared(const cell& one) {
  return !one.is_key() && one.is != role::time && one.column != "md5"
         && one.column != "usage" && !one.column.starts_with("src_");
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

/// Returns what a column keeps of a text that may be shortened.
std::string fitted(const std::string& value, column_type column) {
  auto out = value.substr(0, value.find('\0'));
  if (column.lacks_emoji)
    out = without_emoji(out);
  int characters = 0;
  for (std::size_t at = 0; column.width != 0 && at < out.size(); ++at)
    if ((static_cast<unsigned char>(out[at]) & 0xC0U) != 0x80U
        && ++characters > column.width)
      out.resize(at);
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
    throw state_error{
        {errc::unavailable,
         "table " + table
             + " is missing; create it with `musterctl database claim`"}};
  return found->second;
}

std::string row_writer::value_of(const cell& cell, column_type column) {
  if (cell.is == role::time && column.is_timestamp)
    return to_.timestamp_of(cell.value);
  if (cell.is == role::tenant && cell.value == public_namespace)
    return to_.quote(public_tenant_);
  if (cell.is == role::resource)
    return to_.quote(resource_as(cell.value, public_tenant_));
  if (cell.is == role::json && column.lacks_emoji)
    return to_.quote(without_emoji(cell.value));
  return to_.quote(cell.is == role::remark ? fitted(cell.value, column)
                                           : cell.value);
}

std::string row_writer::condition(const cells& all) {
  const auto equals = [this](const cell& one, const std::string& value) {
    return to_.equals(std::string(one.column), to_.quote(value));
  };
  std::string tests;
  for (const auto& each : all)
    if (each.is == role::tenant && each.value == public_namespace)
      append(tests, " AND ", "coalesce(tenant_id, '') IN ('', 'public')");
    else if (each.is == role::resource)
      append(tests, " AND ",
             "(" + equals(each, resource_as(each.value, "")) + " OR "
                 + equals(each, resource_as(each.value, public_namespace))
                 + ")");
    else if (each.is_key())
      append(tests, " AND ", equals(each, each.value));
  return tests;
}

/// Avoids ON CONFLICT, because the unique indexes differ between schemas and
/// ignore the spellings of public. The cursor's lock excludes other writers.
std::string row_writer::writing(const record& item, const cells& all) {
  const auto table = table_name(item.what_case());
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
    if (!each.is_key() && !item.has_history())
      append(changes, ", ", name.append(" = ").append(value));
  }
  const auto found = where(all);
  if (item.has_history())
    return "INSERT INTO " + table + " (" + names + ", id) VALUES (" + values
           + ", coalesce((SELECT id FROM config_info" + found
           + " LIMIT 1), 0));";
  // Its row may have the wrong spelling.
  if (item.has_permission())
    return "DELETE FROM permissions" + found + ";INSERT INTO permissions ("
           + names + ") VALUES (" + values + ");";
  return (changes.empty() ? ""
                          : "UPDATE " + table + " SET " + changes + found + ";")
         + "INSERT INTO " + table + " (" + names + ") SELECT " + values
         + " FROM (SELECT 1) one WHERE NOT EXISTS (SELECT 1 FROM " + table
         + found + ");" + (item.has_config() ? untagging(found) : "");
}

std::string row_writer::untagging(const std::string& found) const {
  return to_.delete_from("config_tags_relation")
         + " WHERE id IN (SELECT id FROM config_info" + found + ");";
}

void row_writer::add_tags(const record& item, const std::string& found,
                          change& to) {
  for (const auto& tag : tags_of(item))
    if (const auto name = if_it_fits([&] { return to_.quote(tag); }))
      to.tags.push_back(
          "INSERT INTO config_tags_relation (id, tag_name, tag_type, data_id, "
          "group_id, tenant_id) SELECT id, "
          + *name + ", '', data_id, group_id, tenant_id FROM config_info"
          + found + ";");
    else
      refusals_.emplace(to.id, "a tag: " + name.error().message);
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
std::string row_writer::removal(const record& item, const cells& all) {
  const auto found = if_it_fits([&] { return where(all); });
  if (!found || item.has_history())
    return {};
  auto out = item.has_config() ? untagging(*found) : "";
  if (item.has_gray())
    out += old_gray_removal(item.name(), all);
  return out + "DELETE FROM " + table_name(item.what_case()) + *found + ";";
}

void row_writer::put(const record& item) {
  // Without this column, a gray's history would look like a formal version's.
  if (item.history().publish_type() == "gray"
      && !columns_of("his_config_info").contains("publish_type"))
    return;
  const auto all = to_cells(item, now_ms_);
  auto statements = if_it_fits([&] { return writing(item, all); });
  if (!statements) {
    refusals_.emplace(ledger_id(item), statements.error().message);
    return;
  }
  change whole{ledger_id(item), std::move(*statements)};
  if (item.has_config())
    add_tags(item, where(all), whole);
  add(std::move(whole));
}

void row_writer::remove(const record& item) {
  add({ledger_id(item), removal(item, to_cells(item, now_ms_))});
}

void row_writer::prune(const record& of, std::uint32_t kept) {
  if (const auto found =
          if_it_fits([&] { return where(to_cells(of, now_ms_)); }))
    add({ledger_id(of),
         "DELETE FROM his_config_info" + *found
             + " AND nid <= (SELECT nid FROM (SELECT nid FROM his_config_info"
             + *found + " ORDER BY nid DESC LIMIT 1 OFFSET "
             + std::to_string(kept) + ") newest_removed);"});
}

void row_writer::add(change update) {
  if (update.statements.empty())
    return;
  waiting_bytes_ += update.statements.size();
  for (const auto& tag : update.tags)
    waiting_bytes_ += tag.size();
  waiting_.push_back(std::move(update));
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
  for (const auto& each : changes) {
    all += each.statements;
    for (const auto& tag : each.tags)
      all += tag;
  }
  if (all.empty() || attempt(all))
    return;
  for (const auto& each : changes) {
    if (const auto done = attempt(each.statements); !done) {
      refusals_[each.id] = done.error().message;
      continue;
    }
    for (const auto& tag : each.tags)
      if (const auto done = attempt(tag); !done)
        refusals_.emplace(each.id, "a tag: " + done.error().message);
  }
}

/// Returns false if the database refuses a value in the conditions.
bool row_writer::read_where(imports::record_kind kind,
                            std::span<const std::string> conditions, bool locks,
                            const row_visitor& visit) {
  std::string any;
  // One statement for each key: for a list, MySQL may scan the table and wait
  // for the locks of other partitions.
  std::string locking;
  for (const auto& each : conditions) {
    append(any, " OR ", each);
    locking.append("SELECT 1 FROM " + table_name(kind) + " WHERE ")
        .append(each + " FOR UPDATE;");
  }
  to_.run("SAVEPOINT reading");
  const auto done = if_it_fits([&] {
    if (locks)
      to_.run(locking);
    to_.select(select_records(to_, kind) + " WHERE " + any, visit);
  });
  const bool is_read = done.has_value();
  to_.run(is_read ? "RELEASE SAVEPOINT reading"
                  : "ROLLBACK TO SAVEPOINT reading; RELEASE SAVEPOINT reading");
  return is_read;
}

void row_writer::read(keys requested, bool locks, const found_visitor& visit) {
  std::map<imports::record_kind, std::vector<std::string>> conditions;
  std::map<std::string, std::size_t> places;
  for (std::size_t at = 0; at < requested.size(); ++at) {
    const auto& one = *requested[at];
    if (one.has_history())
      continue;
    // No row can have a key that the database refuses.
    if (const auto test =
            if_it_fits([&] { return condition(to_cells(one, now_ms_)); })) {
      conditions[one.what_case()].push_back("(" + *test + ")");
      places[ledger_id(one)] = at;
    }
  }
  for (const auto& of_kind : conditions) {
    const auto kind = of_kind.first;
    std::ignore = columns_of(table_name(kind)); // names a missing table
    const row_visitor take = [&](const row& columns) {
      const auto found = to_record(kind, columns);
      if (const auto place = places.find(ledger_id(found));
          place != places.end())
        visit(place->second, found, columns);
    };
    if (!read_where(kind, of_kind.second, locks, take))
      for (const auto& each : of_kind.second)
        read_where(kind, {&each, 1}, locks, take);
  }
}

bool row_writer::save_copy(const record& item) {
  std::vector<std::string> copies;
  const auto* const key = &item;
  read({&key, 1}, false,
       [&copies](std::size_t, const record&, const row& columns) {
         boost::json::object all;
         for (const auto& [name, value] : columns)
           all[name] = to_utf8(value);
         copies.push_back(boost::json::serialize(all));
       });
  std::string statements;
  for (const auto& each : copies)
    statements += "INSERT INTO muster_replaced (table_name, row_json) VALUES ("
                  + to_.quote(table_name(item.what_case())) + ", "
                  + to_.quote(each) + ");";
  return attempt(statements).has_value();
}

std::string row_writer::digest(const record& found) const {
  const auto& columns = columns_of(table_name(found.what_case()));
  std::string all;
  const auto take = [&all](std::string_view name, const std::string& value) {
    // Adding an empty column to the table must not change the digest.
    if (!value.empty())
      all.append(name).append(plain_md5_hex(value));
  };
  for (const auto& each : to_cells(found, now_ms_))
    if (is_compared(each) && columns.contains(each.column))
      take(each.column, each.value);
  auto tags = tags_of(found);
  std::ranges::sort(tags);
  for (const auto& tag : tags)
    take("tag", tag);
  return plain_md5_hex(all);
}

/// Returns the record as it would be read after it was written.
record row_writer::as_stored(const record& item) const {
  const auto& columns = columns_of(table_name(item.what_case()));
  row out{{"config_tags", item.config().tags()}};
  for (auto& each : to_cells(item, now_ms_))
    if (const auto column = columns.find(each.column); column != columns.end())
      out[column->first] = each.is == role::remark
                               ? fitted(each.value, column->second)
                               : std::move(each.value);
  return to_record(item.what_case(), out);
}

bool row_writer::stores(const record& found, const record& current) const {
  // Nacos 2 ignores the spelling of Nacos 3, which reads both.
  if (const auto& resource = found.permission().resource();
      found.has_permission())
    return !public_tenant_.empty() || resource == resource_as(resource, "");
  return digest(as_stored(found)) == digest(as_stored(current));
}

} // namespace muster::storage::sql
