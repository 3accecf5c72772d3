#include "actors/core/model/config/ownership.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/config/shared_groups.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

namespace muster::model {

namespace {
namespace owning {

/// Maps the key of a config to its API's `mark`, followed by the owner's name.
constexpr table_id managed_config_table{157};
/// Maps a namespace to its owner's refusal. A bridge also has a row for each
/// shared group. The keys are prefixes of config keys.
constexpr table_id space_owner_table{203};

constexpr std::array managers{&conflux_manager, &apollo_manager,
                              &kubernetes_manager};

// These texts are stored, so they are part of the disk format.
constexpr std::string_view bridge_start =
    "this namespace is a read-only copy from Nacos: change the config there, "
    "or run `musterctl bridge cutover ";
constexpr std::string_view home_start =
    "this namespace is a read-only copy: change the config in its home "
    "datacenter, ";
constexpr std::string_view heir_start =
    "this namespace is moving to the datacenter ";
constexpr std::string_view heir_end = ": change the config there";

config_owner api_owner_of(const state_reader& state, std::string_view config) {
  if (const auto row = state.get(managed_config_table, config))
    for (const auto* api : managers)
      if (const std::string_view mark = api->mark; row->starts_with(mark))
        return {owner_kind::api, api, row->substr(mark.size())};
  return {};
}

} // namespace owning
} // namespace

std::string config_owner::refusal() const {
  using namespace owning;
  switch (kind) {
  case owner_kind::api:
    return std::string("this config is managed by ") + api->name + ": change "
           + (api == &kubernetes_manager ? name : "it there");
  case owner_kind::bridge:
    return std::string(bridge_start) + name + ' ' + space + '`';
  case owner_kind::datacenter:
    return is_moving ? (std::string(heir_start) + name).append(heir_end)
                     : std::string(home_start) + name;
  default:
    return {};
  }
}

config_owner decode_space_owner(std::string_view row) {
  using namespace owning;
  const auto take = [&row](std::string_view start, std::string_view end) {
    const bool fits = row.starts_with(start) && row.ends_with(end);
    if (fits)
      row = row.substr(start.size(), row.size() - start.size() - end.size());
    return fits;
  };
  if (row.empty())
    return {};
  if (take(bridge_start, "`")) {
    std::string bridge(take_until(row, ' '));
    return {owner_kind::bridge, nullptr, std::move(bridge), std::string(row)};
  }
  const bool is_moving = !take(home_start, {}) && take(heir_start, heir_end);
  return {.kind = owner_kind::datacenter,
          .name = std::string(row),
          .is_moving = is_moving};
}

bool may_be_copy_of_api(const pb::ConfigRecord& record) {
  return std::ranges::any_of(owning::managers, [&](const config_manager* api) {
    return record.description().starts_with(api->description);
  });
}

bool was_copied_from(const pb::ConfigRecord& record,
                     const config_manager& api) {
  return record.description() == api.description;
}

config_owner owner_of_space(const state_reader& state, std::string_view space) {
  return decode_space_owner(
      state.get(owning::space_owner_table, key_codec::encode(space))
          .value_or(""));
}

config_owner namespace_owner_of(const state_reader& state,
                                std::string_view config) {
  using owning::space_owner_table;
  // Every write gets here, so the key is not decoded.
  constexpr std::string_view end_of_part("\0\1", 2);
  const auto group_at = config.find(end_of_part) + 2;
  const auto row = state.get(space_owner_table, config.substr(0, group_at));
  if (!row)
    return {};
  auto owner = decode_space_owner(*row);
  if (owner.kind != owner_kind::bridge)
    return owner;
  const auto name_at = config.find(end_of_part, group_at) + 2;
  const auto group = config.substr(group_at, name_at - 2 - group_at);
  const auto shared = std::string(config.substr(0, group_at))
                          .append(bridged::deciding_group(group))
                          .append(end_of_part);
  // A bridge does not copy encrypted configs.
  if (config.substr(name_at).starts_with("cipher-")
      || state.get(space_owner_table, shared))
    return {};
  return owner;
}

const config_manager* manager_of(const state_reader& state,
                                 std::string_view config) {
  return owning::api_owner_of(state, config).api;
}

config_owner owner_of(const state_reader& state, std::string_view config) {
  auto owner = namespace_owner_of(state, config);
  return owner ? owner : owning::api_owner_of(state, config);
}

result<void> check_writer(const state_reader& state, std::string_view config,
                          owner_kind writer, const pb::ConfigRecord* replaced) {
  auto owner = namespace_owner_of(state, config);
  if ((!owner || owner.kind == writer)
      && (replaced == nullptr || may_be_copy_of_api(*replaced)))
    owner = owning::api_owner_of(state, config);
  if (!owner || owner.kind == writer)
    return {};
  return fail(errc::failed_precondition, owner.refusal(),
              error_reason::config_managed_elsewhere);
}

void set_owner_of_space(state_writer& state, std::string_view space,
                        const config_owner& owner) {
  const auto key = key_codec::encode(space);
  if (owner)
    state.put(owning::space_owner_table, key, owner.refusal());
  else
    state.erase(owning::space_owner_table, key);
}

void set_shared_groups(state_writer& state, std::string_view space,
                       const std::vector<std::string>& groups) {
  using owning::space_owner_table;
  const auto prefix = key_codec::encode(space);
  for (const auto& key : keys_below(state, space_owner_table, prefix))
    if (key != prefix)
      state.erase(space_owner_table, key);
  for (const auto& group : groups)
    state.put(space_owner_table, prefix + key_codec::encode(group), "shared");
}

void set_manager(state_writer& state, std::string_view config,
                 const config_owner& owner) {
  if (owner)
    state.put(owning::managed_config_table, config,
              owner.api->mark + owner.name);
  else
    state.erase(owning::managed_config_table, config);
}

} // namespace muster::model
