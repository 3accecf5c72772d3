#include "actors/core/model/command_set.hpp"

#include <string>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/domains.hpp"
#include "actors/core/model/table.hpp"
#include "muster/import.pb.h"

namespace muster::model {

namespace {

constexpr std::string_view active_set_key = "active";

/// A command without any body is not unknown: every version refuses it.
bool has_unknown_body(const pb::Command& command) {
  if (command.has_packed())
    return domains::command_set(command) == 0;
  if (command.has_catalog()) {
    const auto fine = catalog_domain::check(command.catalog());
    return !fine && fine.error().code == errc::unimplemented;
  }
  if (command.has_imported()) {
    pb::ImportedRecord record;
    return record.ParseFromString(command.imported())
           && has_unknown_variant(record);
  }
  return has_unknown_variant(command);
}

} // namespace

std::uint32_t command_set(const pb::Command& command) {
  return domains::command_set(command);
}

std::shared_ptr<const pb::Command>
with_command_set(std::shared_ptr<const pb::Command> command) {
  const auto set = command_set(*command);
  if (set < first_recorded_set || set <= command->command_set())
    return command;
  auto copy = std::make_shared<pb::Command>(*command);
  copy->set_command_set(set);
  return copy;
}

result<void> check_set(std::uint64_t set, std::string_view subject) {
  if (set <= newest_commands)
    return {};
  return fail(errc::failed_precondition,
              std::string(subject) + " needs command set " + std::to_string(set)
                  + ", but this version supports only sets up to "
                  + std::to_string(newest_commands)
                  + "; run a newer version of Muster",
              error_reason::newer_command_set);
}

result<void> check_known(const pb::Command& command) {
  MUSTER_TRY(check_set(command.command_set(), "the command"));
  if (!has_unknown_body(command))
    return {};
  return fail(errc::failed_precondition,
              "this version does not know the command; run a newer version of "
              "Muster",
              error_reason::newer_command_set);
}

bool has_unknown_variant(const google::protobuf::Message& message) {
  const auto& access = *message.GetReflection();
  if (access.GetUnknownFields(message).empty())
    return false;
  const auto& type = *message.GetDescriptor();
  for (int i = 0; i < type.real_oneof_decl_count(); ++i)
    if (!access.HasOneof(message, type.oneof_decl(i)))
      return true;
  return false;
}

void activate_set(state_writer& state, std::uint32_t set) {
  if (!is_set_active(state, set))
    state.put(active_set_table, active_set_key,
              key_codec::encode(std::uint64_t{set}));
}

bool is_set_active(const state_reader& state, std::uint32_t set) {
  // Encoded numbers sort as the numbers do.
  return state.get(active_set_table, active_set_key).value_or("")
         >= key_codec::encode(std::uint64_t{set});
}

result<std::uint32_t> read_active_set(std::string_view row) {
  std::uint64_t set = 0;
  if (!key_codec::decode(row, set))
    return fail(errc::data_loss, "the stored command set is corrupt");
  MUSTER_TRY(check_set(set, "the data"));
  return static_cast<std::uint32_t>(set);
}

} // namespace muster::model
