#include "actors/core/model/changes/targets.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/policy/rules.hpp"

namespace muster::model::changes {

pb::policies::Scope scope_of(const wire::Target& target) {
  if (target.api() == wire::Target::APOLLO)
    return policies::apollo_scope(target.env(), target.space());
  return target.api() == wire::Target::NACOS
             ? policies::nacos_scope(target.space())
             : policies::conflux_scope(target.space());
}

std::string path_of(const wire::Target& target) {
  if (target.api() == wire::Target::CONFLUX)
    return target.group() + '/' + target.env() + '/' + target.name();
  return target.group() + '/' + target.name();
}

result<wire::Target> target_named(const pb::policies::Scope& scope,
                                  std::string_view path) {
  constexpr std::size_t path_bytes_max = 1'024;
  const bool is_too_long = path.size() > path_bytes_max;
  wire::Target out;
  out.set_space(scope.name());
  out.set_env(scope.env());
  out.set_group(std::string(take_until(path, '/')));
  const char* form = "APP/ENV/NAME";
  if (scope.api() == pb::policies::Scope::NACOS) {
    out.set_api(wire::Target::NACOS);
    form = "GROUP/DATA_ID";
  } else if (scope.api() == pb::policies::Scope::APOLLO) {
    out.set_api(wire::Target::APOLLO);
    form = "CLUSTER/NAMESPACE";
  } else {
    out.set_env(std::string(take_until(path, '/')));
  }
  out.set_name(std::string(path));
  if (is_too_long || out.group().empty() || path.empty() || path.contains('/'))
    return fail(errc::invalid_argument,
                std::string("name the config as ") + form);
  return out;
}

std::string target_key(const wire::Target& target) {
  auto path = path_of(target);
  if (target.api() == wire::Target::APOLLO)
    path = ascii::lower(path);
  return policies::scope_key(scope_of(target)) + key_codec::encode(path);
}

pb::ConfigKey nacos_key(const wire::Target& target) {
  pb::ConfigKey out;
  out.set_namespace_id(target.space());
  out.set_group(target.group());
  out.set_data_id(target.name());
  return out;
}

partition_id partition_of(const wire::Target& target,
                          std::uint64_t partitions) {
  return target.api() == wire::Target::NACOS
             ? config_partition(target.space(), target.group(), partitions)
             : partition_id{0};
}

std::string target_as_arguments(const wire::Target& target) {
  const auto scope = ' ' + policies::scope_as_flag(scope_of(target));
  if (target.api() == wire::Target::CONFLUX)
    return path_of(target) + scope;
  const auto* flag =
      target.api() == wire::Target::NACOS ? " --group " : " --cluster ";
  return target.name() + scope + flag + target.group();
}

std::string id_text(change_id id) {
  return std::to_string(id.partition) + '-' + std::to_string(id.number);
}

result<change_id> id_named(std::string_view text) {
  const auto first = take_until(text, '-');
  const auto partition = ascii::equal_ignoring_case(first, "prop")
                             ? 0
                             : parse_number<std::uint64_t>(first);
  const auto number = parse_number<std::uint64_t>(text);
  if (!partition || !number)
    return fail(errc::invalid_argument,
                "a change's ID has the form 3-1798900000; see `musterctl "
                "change list`");
  return change_id{*number, *partition};
}

std::string state_name(const wire::Change& row) {
  if (row.status() == wire::Change::EXECUTED)
    return "COMPLETED";
  if (row.is_rolled_back())
    return "ROLLED_BACK";
  if (row.status() == wire::Change::APPROVED && row.has_progress())
    return pb::rollouts::Progress::State_Name(row.progress().state());
  return row.is_stale() ? "STALE" : wire::Change::Status_Name(row.status());
}

std::string event_name(const wire::Change& row,
                       const wire::Change::Step& step) {
  if (step.is_emergency())
    return "emergency";
  if (step.status() == wire::Change::PENDING)
    return "created";
  return step.status() == wire::Change::APPROVED
             ? "approved"
             : ascii::lower(state_name(row));
}

std::string event_name(const wire::Change::Event& event) {
  if (event.kind() == pb::rollouts::Step::ENTER_STAGE)
    return "stage_started";
  if (event.kind() == pb::rollouts::Step::PROMOTE)
    return "promoted";
  return event.kind() == pb::rollouts::Step::PAUSE ? "paused" : "resumed";
}

std::uint32_t count_approvals(const wire::Change& row) {
  return static_cast<std::uint32_t>(
      std::ranges::count_if(row.history(), [](const wire::Change::Step& step) {
        return step.status() == wire::Change::APPROVED && !step.is_emergency();
      }));
}

} // namespace muster::model::changes
