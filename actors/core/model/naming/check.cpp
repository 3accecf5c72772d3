#include "actors/core/model/check.hpp"
#include "actors/core/model/naming/domain.hpp"

namespace muster::model {

namespace {

result<void> check_key(const pb::ServiceKey& key) {
  if (key.namespace_id().empty())
    return missing("namespace");
  if (key.group().empty())
    return missing("group");
  return key.service().empty() ? missing("service") : result<void>{};
}

} // namespace

result<void> naming_domain::check(const pb::NamespacePut& command) {
  return command.id().empty() ? missing("namespace") : result<void>{};
}

result<void> naming_domain::check(const pb::NamespaceRemove&) {
  return {};
}

result<void> naming_domain::check(const pb::ServicePut& command) {
  return check_key(command.key());
}

result<void> naming_domain::check(const pb::ServiceRemove& command) {
  return check_key(command.key());
}

result<void> naming_domain::check(const pb::InstancePut& command) {
  return check_key(command.key());
}

result<void> naming_domain::check(const pb::InstanceRemove& command) {
  return check_key(command.key());
}

std::uint32_t naming_domain::command_set_of(const pb::OverridePut& command) {
  constexpr std::uint32_t lasting_overrides_set = 10;
  return command.record().has_keep_seconds() ? lasting_overrides_set : 1;
}

result<void> naming_domain::check(const pb::OverridePut& command) {
  return check_key(command.key());
}

result<void> naming_domain::check(const pb::OverrideRemove& command) {
  return check_key(command.key());
}

} // namespace muster::model
