#include "actors/core/model/check.hpp"
#include "actors/core/model/config/domain.hpp"

namespace muster::model {

namespace {

result<void> check_config_key(const pb::ConfigKey& key) {
  if (key.namespace_id().empty())
    return missing("namespace");
  if (key.group().empty())
    return missing("group");
  return key.data_id().empty() ? missing("dataId") : result<void>{};
}

} // namespace

result<void> config_domain::check(const pb::ConfigPublish& command) {
  return check_config_key(command.key());
}

result<void> config_domain::check(const pb::ConfigRemove& command) {
  return check_config_key(command.key());
}

result<void> config_domain::check(const pb::GrayPublish& command) {
  return command.name().empty() ? missing("name of the gray version")
                                : check_config_key(command.key());
}

result<void> config_domain::check(const pb::GrayRemove& command) {
  return check_config_key(command.key());
}

result<void> config_domain::check(const pb::HistoryTrim&) {
  return {};
}

} // namespace muster::model
