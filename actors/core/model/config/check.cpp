#include <cstddef>
#include <string>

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

/// The author and the address come from the client, and stay in the history.
template <class Change>
result<void> check_config_change(const Change& command) {
  constexpr std::size_t bytes_max = 8'192;
  const bool is_user = command.user().size() > bytes_max;
  const auto bytes = (is_user ? command.user() : command.source_ip()).size();
  if (bytes > bytes_max)
    return fail(errc::invalid_argument,
                std::string(is_user ? "srcUser" : "the client address")
                    + " has " + std::to_string(bytes)
                    + " bytes; reduce it to at most "
                    + std::to_string(bytes_max));
  return check_config_key(command.key());
}

} // namespace

result<void> config_domain::check(const pb::ConfigPublish& command) {
  return check_config_change(command);
}

result<void> config_domain::check(const pb::ConfigRemove& command) {
  return check_config_change(command);
}

result<void> config_domain::check(const pb::GrayPublish& command) {
  return command.name().empty() ? missing("name of the gray version")
                                : check_config_change(command);
}

result<void> config_domain::check(const pb::GrayRemove& command) {
  return check_config_change(command);
}

result<void> config_domain::check(const pb::HistoryTrim&) {
  return {};
}

} // namespace muster::model
