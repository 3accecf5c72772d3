#include "storage/sql/row_ledger.hpp"

#include "actors/core/base/hex.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/mirror/comparison.hpp"

namespace muster::storage::sql {

namespace {

void add_to_list(std::string& list, const std::string& item) {
  list.append(list.empty() ? "" : ", ").append(item);
}

std::string bytes_of_hex(std::string_view text) {
  std::string out;
  for (; text.size() >= 2; text.remove_prefix(2))
    out += static_cast<char>(hex_digit_value(text[0]).value_or(0) * 16
                             + hex_digit_value(text[1]).value_or(0));
  return out;
}

/// Any database encoding can store the result.
std::string as_short_ascii(const std::string& text) {
  auto out = text.substr(0, 500);
  for (auto& c : out)
    if (const auto code = static_cast<unsigned char>(c);
        code < 32 || code > 126)
      c = '?';
  return out;
}

} // namespace

std::string ledger_id(const imports::record& item) {
  const auto name = plain_md5_hex(std::to_string(item.what_case()) + ':'
                                  + mirror::mirrored_key(item));
  return item.has_history()
             ? to_hex(key_codec::encode(item.history().nid())) + name
             : name;
}

std::string combined_digest(const std::set<std::string>& rows) {
  std::string all;
  for (const auto& each : rows)
    all += each;
  return rows.size() > 1 ? plain_md5_hex(all) : all;
}

row_ledger::row_ledger(writer& in, const std::vector<std::string>& ids)
    : in_(in) {
  std::string list;
  for (const auto& id : ids)
    add_to_list(list, in_.quote(id));
  if (list.empty())
    return;
  const auto chosen = " WHERE id IN (" + list + ")";
  for (const auto& each : in_.run("SELECT * FROM muster_rows" + chosen))
    entries_[each.at("id")].digest = each.at("digest");
  for (const auto& each : in_.run(
           "SELECT id, problem, is_conflict FROM muster_pending" + chosen)) {
    auto& found = entries_[each.at("id")];
    found.problem = each.at("problem");
    found.is_conflict = each.at("is_conflict") != "0";
  }
}

row_ledger::entry row_ledger::find(const std::string& id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() ? entry{} : found->second;
}

void row_ledger::set_digest(const std::string& id, const std::string& digest) {
  const auto before = find(id).digest;
  if (before == digest)
    return;
  if (!before.empty())
    removals_ += "DELETE FROM muster_rows WHERE id = " + in_.quote(id) + ";";
  if (!digest.empty())
    add_to_list(new_digests_,
                "(" + in_.quote(id) + ", " + in_.quote(digest) + ")");
}

void row_ledger::set_pending(const imports::record& item,
                             partition_id partition, const std::string& problem,
                             bool is_conflict) {
  const auto id = ledger_id(item);
  const auto text = as_short_ascii(problem);
  if (find(id).problem == text)
    return;
  clear_pending(id);
  add_to_list(new_pending_,
              "(" + in_.quote(id) + ", " + std::to_string(partition.value)
                  + ", " + std::to_string(item.what_case()) + ", "
                  + in_.quote(to_hex(mirror::mirrored_key(item))) + ", "
                  + (is_conflict ? "1" : "0") + ", " + in_.quote(text) + ")");
}

void row_ledger::clear_pending(const std::string& id) {
  if (find(id).problem.empty())
    return;
  removals_ += "DELETE FROM muster_pending WHERE id = " + in_.quote(id) + ";";
  removes_pending_ = true;
}

bool row_ledger::save() {
  auto all = removals_;
  if (!new_digests_.empty())
    all += "INSERT INTO muster_rows (id, digest) VALUES " + new_digests_ + ";";
  if (!new_pending_.empty())
    all += "INSERT INTO muster_pending (id, partition_id, kind, record_key, "
           "is_conflict, problem) VALUES "
           + new_pending_ + ";";
  if (!all.empty())
    in_.run(all);
  return removes_pending_ || !new_pending_.empty();
}

std::vector<pending_record> list_pending(writer& in, partition_id partition,
                                         const std::string& after,
                                         std::size_t most) {
  std::vector<pending_record> out;
  for (const auto& each :
       in.run("SELECT id, kind, record_key FROM muster_pending WHERE "
              "partition_id = "
              + std::to_string(partition.value) + " AND id > " + in.quote(after)
              + " ORDER BY id LIMIT " + std::to_string(most))) {
    const auto kind = parse_number<int>(each.at("kind")).value_or(0);
    if (kind < imports::record::kConfig
        || kind > imports::record::kSpaceCapacity)
      throw state_error{{errc::failed_precondition,
                         "muster_pending has a row of an unknown kind; run "
                         "DELETE FROM muster_pending"}};
    out.push_back({each.at("id"), static_cast<imports::record_kind>(kind),
                   bytes_of_hex(each.at("record_key"))});
  }
  return out;
}

} // namespace muster::storage::sql
