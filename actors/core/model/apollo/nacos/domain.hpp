#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_nacos.pb.h"

namespace muster::model {

/// Mirrors Apollo's releases as Nacos configs, and creates releases from linked
/// configs. Partition 0 tracks the pending work; `show` and `versions` go to
/// the partition of their config.
struct apollo_nacos_domain {
  static constexpr std::uint32_t number = 12;
  static constexpr std::uint32_t command_set = apollo::command_set;

  static constexpr int page_rows_max = 256;
  static constexpr std::size_t page_bytes_max = std::size_t{4} << 20U;
  static constexpr std::size_t links_max = 1'000;
  /// Limits on catching up with a config's changes. Older changes are skipped.
  static constexpr int versions_max = 64;
  static constexpr std::size_t versions_bytes_max = std::size_t{16} << 20U;
  static constexpr std::size_t problem_bytes_max = 1'024;

  static constexpr table_id progress_table{193};
  /// One row, which changes whenever a link is made or removed.
  static constexpr table_id link_events_table{194};
  static constexpr std::array watched_tables{apollo::notice_table,
                                             progress_table, link_events_table};

  using change = pb::apollo::nacos::Change;
  using changed = pb::apollo::nacos::Changed;
  using read = pb::apollo::nacos::Read;
  using found = pb::apollo::nacos::Found;
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static std::uint32_t command_set_of(const change& update);
  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

namespace apollo {

namespace nx = pb::apollo::nacos;

inline pb::ConfigKey nacos_key(const pb::apollo::Link& config) {
  pb::ConfigKey key;
  key.set_namespace_id(config.namespace_id());
  key.set_group(config.group());
  key.set_data_id(config.data_id());
  return key;
}

/// Returns the Nacos type for an Apollo format.
inline std::string_view nacos_type(std::string_view format) {
  if (format == "yml")
    return "yaml";
  return format == "txt" ? "text" : format;
}

} // namespace apollo

} // namespace muster::model
