#include "actors/core/model/administration/domain.hpp"

#include <string>
#include <string_view>

#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/check.hpp"

namespace muster::model {

namespace {
namespace administration {

using backup_table =
    table<administration_domain::last_backup, pb::administration::LastBackup>;
constexpr std::string_view backup_key = "last";

result<void> check_user_name(const std::string& name) {
  if (name.size() > user_bytes_max)
    return fail(errc::invalid_argument, "username is longer than "
                                            + std::to_string(user_bytes_max)
                                            + " bytes");
  return name.empty() ? missing("username") : result<void>{};
}

/// `musterd --reset-password` works only for users without an external source.
bool has_other_administrator(const state_reader& state, const std::string& name,
                             bool must_be_local) {
  bool is_found = false;
  scan_prefix(state, table_id::role_binding, key_codec::encode(admin_role),
              [&](std::string_view key, std::string_view /*value*/) {
                const auto other = parse_role_binding_key(key).user;
                const auto user =
                    user_table::get(state, key_codec::encode(other));
                is_found = other != name && user
                           && (!must_be_local || user->source().empty());
                return !is_found;
              });
  return is_found;
}

applied set_administrator(const apply_step& step, const std::string& name,
                          bool is_wanted) {
  const auto user = user_table::get(step.state, key_codec::encode(name));
  if (!user)
    return step.refuse(errc::not_found, "user '" + name + "' does not exist");
  const auto key = key_codec::encode(admin_role, name);
  const auto binding = role_binding_table::get(step.state, key);
  if (is_wanted && !binding) {
    pb::RoleBindingRecord record;
    record.set_revision(step.index.value);
    role_binding_table::put(step.state, key, record, std::nullopt);
  } else if (!is_wanted && binding) {
    const bool is_local = user->source().empty();
    if (!has_other_administrator(step.state, name, is_local))
      return step.refuse(errc::failed_precondition,
                         "'" + name + "' is the last administrator"
                             + (is_local ? " with a password of its own" : "")
                             + "; add another one first");
    role_binding_table::erase(step.state, key, *binding);
  }
  return step.done(0, binding.has_value());
}

} // namespace administration
} // namespace

result<void> administration_domain::check(const change& command) {
  if (command.has_add_administrator())
    return administration::check_user_name(command.add_administrator());
  if (command.has_remove_administrator())
    return administration::check_user_name(command.remove_administrator());
  return command.record_backup() ? result<void>{}
                                 : missing("the kind of change");
}

applied administration_domain::apply(const apply_step& step,
                                     const change& command) {
  if (command.has_add_administrator())
    return administration::set_administrator(step, command.add_administrator(),
                                             true);
  if (command.has_remove_administrator())
    return administration::set_administrator(
        step, command.remove_administrator(), false);
  pb::administration::LastBackup record;
  record.set_time_ms(step.time_ms);
  administration::backup_table::put(step.state, administration::backup_key,
                                    record);
  return step.done(0, false);
}

void administration_domain::query(
    const state_reader& state,
    const pb::administration::LastBackupRead& /*request*/,
    pb::administration::LastBackup& output) {
  if (const auto record =
          administration::backup_table::get(state, administration::backup_key))
    output = *record;
}

} // namespace muster::model
