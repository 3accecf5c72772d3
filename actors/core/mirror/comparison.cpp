#include "actors/core/mirror/comparison.hpp"

#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/config/tables.hpp"

namespace muster::mirror {

namespace {

/// A database may round its timestamps up to whole seconds.
constexpr std::uint64_t timestamp_rounding_ms = 1'000;
constexpr std::size_t replaced_versions_max = 1'000;

/// Returns `found` with the values of a history row.
imports::record with_version(imports::record found,
                             const pb::HistoryRecord& row) {
  const auto copy_shared = [&row](auto& into) {
    into.set_content(row.content());
    into.set_app_name(row.app_name());
    into.set_encrypted_data_key(row.encrypted_data_key());
  };
  if (found.has_gray()) {
    copy_shared(*found.mutable_gray());
    return found;
  }
  auto& config = *found.mutable_config();
  copy_shared(config);
  config.set_type(row.type());
  model::copy_fields(row, config);
  return found;
}

} // namespace

std::string mirrored_key(const imports::record& row) {
  if (!row.has_permission())
    return imports::key_of(row);
  return imports::key_of(imports::with_public_as(row, public_namespace));
}

std::optional<imports::record> find_record(const state_reader& state,
                                           imports::record_kind kind,
                                           std::string_view key) {
  const auto table = imports::table_of(kind);
  std::string stored_key(key);
  auto value = state.get(table, stored_key);
  if (!value && kind == imports::record::kPermission) {
    stored_key =
        imports::key_of(imports::with_public_as(record_of(kind, key, ""), ""));
    value = state.get(table, stored_key);
  }
  if (!value)
    return std::nullopt;
  auto out = record_of(kind, stored_key, *value);
  if (out.has_history())
    out.set_name(
        model::content_author(state, model::key_of(out.key()), out.history()));
  return out;
}

bool was_replaced(const state_reader& state, const imports::record& found,
                  const std::function<bool(const imports::record&)>& test) {
  if (!found.has_config() && !found.has_gray())
    return false;
  const auto& md5 =
      found.has_config() ? found.config().md5() : found.gray().md5();
  const auto written_ms = found.has_config() ? found.config().modify_time_ms()
                                             : found.gray().modify_time_ms();
  const auto rule = found.has_gray() ? model::rule_json(found.gray()) : "";
  bool is_found = false;
  std::size_t read = 0;
  scan_prefix(state, table_id::history, model::key_of(found.key()),
              [&](std::string_view, std::string_view value) {
                const auto row = model::history_table::parse(value);
                // Rows of insertions hold the new version, not a replaced one.
                is_found =
                    row.op() != "I" && row.md5() == md5
                    && row.gray_name() == found.name()
                    && row.gray_rule() == rule
                    && written_ms < row.change_time_ms() + timestamp_rounding_ms
                    && test(with_version(found, row));
                return !is_found && ++read < replaced_versions_max;
              });
  return is_found;
}

row_action action_for(const row_facts& row, repair allowed) {
  if (!row.is_in_database && !row.is_in_cluster)
    return row_action::none;
  // A change of only the author or the time must be written too.
  if (row.is_equal && !row.has_changed)
    return row_action::none;
  if (!row.is_in_database || row.is_equal || row.is_from_cluster)
    return allowed == repair::none ? row_action::report : row_action::write;
  return allowed == repair::all ? row_action::save_and_write
                                : row_action::conflict;
}

} // namespace muster::mirror
