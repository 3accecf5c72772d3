#include "actors/core/naming/change_rules.hpp"

#include "actors/core/model/checks/domain.hpp"

namespace muster::naming {

namespace {

decided refuse(errc code, std::string message) {
  decided out;
  out.code = code;
  out.message = std::move(message);
  return out;
}

std::variant<decided, command_ptr> prepare_put(const service_core& core,
                                               const command_ptr& command) {
  const auto& put = command->service_put();
  const auto name = core.key().group + "@@" + core.key().service;
  const bool exists = core.kind_fixed() || core.has_hosts();
  if (put.mode() == pb::ServicePut::CREATE && exists)
    return refuse(errc::already_exists,
                  "specified service " + name + " already exists!");
  if (put.mode() == pb::ServicePut::UPDATE && !exists)
    return refuse(errc::not_found, "service " + name + " not found!");
  if (!exists || core.has_record())
    return command;
  // The first record of a service that registrations made: its kind stays.
  auto completed = std::make_shared<pb::Command>(*command);
  auto& record = *completed->mutable_service_put();
  record.mutable_record()->set_ephemeral(core.ephemeral());
  if (put.mode() == pb::ServicePut::UPDATE)
    record.set_mode(pb::ServicePut::UPSERT);
  return completed;
}

std::variant<decided, command_ptr> prepare_remove(service_core& core,
                                                  const command_ptr& command,
                                                  steady_time now) {
  const auto name = core.key().group + "@@" + core.key().service;
  if (core.has_hosts())
    return refuse(errc::failed_precondition,
                  "service " + name
                    + " is not empty, can't be delete. Please unregister "
                      "instance first");
  if (!core.kind_fixed())
    return refuse(errc::not_found, "service " + name + " not found!");
  if (core.has_record())
    return command;
  core.forget(now);
  decided out;
  out.existed = true;
  return out;
}

command_ptr prepare_instance(const service_core& core,
                             const command_ptr& command) {
  const auto& record = command->instance_put().record();
  if (record.enabled()
      || !core.would_drain({record.ip(), record.port(), record.cluster()}))
    return command;
  auto marked = std::make_shared<pb::Command>(*command);
  marked->mutable_instance_put()->mutable_record()->set_has_drained(true);
  return marked;
}

/// An "online" that only ends an "offline" leaves no override behind, which
/// would enable the next instance that starts as disabled at this address.
command_ptr prepare_override(const service_core& core,
                             const command_ptr& command) {
  const auto& put = command->override_put();
  if (!put.record().enabled() || put.record().has_weight()
      || put.metadata() != pb::OverridePut::KEEP
      || !core.is_enabled_by_removal({put.ip(), put.port(), put.cluster()}))
    return command;
  auto removal = std::make_shared<pb::Command>(*command);
  auto& remove = *removal->mutable_override_remove();
  *remove.mutable_key() = put.key();
  remove.set_ip(put.ip());
  remove.set_port(put.port());
  remove.set_cluster(put.cluster());
  return removal;
}

/// The service a command is about, or null.
const pb::ServiceKey* key_of(const pb::Command& c) {
  switch (c.body_case()) {
    case pb::Command::kServicePut:
      return &c.service_put().key();
    case pb::Command::kServiceRemove:
      return &c.service_remove().key();
    case pb::Command::kInstancePut:
      return &c.instance_put().key();
    case pb::Command::kInstanceRemove:
      return &c.instance_remove().key();
    case pb::Command::kOverridePut:
      return &c.override_put().key();
    case pb::Command::kOverrideRemove:
      return &c.override_remove().key();
    default:
      return nullptr;
  }
}

bool is_about(const service_core& core, const pb::ServiceKey* key) {
  return key != nullptr && key->namespace_id() == core.key().space
         && key->group() == core.key().group
         && key->service() == core.key().service;
}

} // namespace

std::variant<decided, command_ptr>
prepare_change(service_core& core, const command_ptr& command,
               steady_time now) {
  const auto* key = command ? key_of(*command) : nullptr;
  std::optional<pb::ChecksChange> health;
  if (command)
    health = model::unpack<pb::ChecksChange>(model::checks_domain::number, *command);
  if (health && health->has_by_hand())
    key = &health->by_hand().key();
  if (!is_about(core, key))
    return refuse(errc::invalid_argument,
                  "the command is not about this service");
  switch (command->body_case()) {
    case pb::Command::kServicePut:
      return prepare_put(core, command);
    case pb::Command::kServiceRemove:
      return prepare_remove(core, command, now);
    case pb::Command::kInstancePut:
      if (core.kind_fixed() && core.ephemeral())
        return refuse(errc::failed_precondition,
                      kind_refusal(core.key(), true));
      return prepare_instance(core, command);
    case pb::Command::kOverridePut:
      return prepare_override(core, command);
    default:
      return command;
  }
}

command_ptr record_to_remove(const service_core& core,
                             const command_ptr& command) {
  if (!command || !command->has_service_remove()
      || !is_about(core, &command->service_remove().key()) || !core.kind_fixed()
      || core.has_record() || core.has_hosts())
    return nullptr;
  auto creation = std::make_shared<pb::Command>();
  creation->set_time_ms(command->time_ms());
  auto& put = *creation->mutable_service_put();
  *put.mutable_key() = command->service_remove().key();
  put.set_mode(pb::ServicePut::CREATE);
  put.mutable_record()->set_ephemeral(true);
  return creation;
}

bool fixes_kind(const pb::Command& command) {
  return command.has_service_put() || command.has_instance_put();
}

} // namespace muster::naming
