#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/config_admin.pb.h"

namespace muster::model {

/// Parts of aggregated configs. Key: (namespace, group, dataId, name); the
/// value is the content itself.
inline constexpr table_id config_part_table{100};

/// Limits how much one query reads, because writes wait meanwhile. The query
/// owns it.
class read_portion {
public:
  void count(std::size_t bytes) noexcept { bytes_ += bytes + row_bytes; }
  bool is_used_up() const noexcept { return bytes_ >= bytes_max; }

private:
  /// The cost of finding a row, expressed in bytes.
  static constexpr std::size_t row_bytes = 2U << 10U;
  static constexpr std::size_t bytes_max = 4U << 20U;
  std::size_t bytes_ = 0;
};

/// Config operations other than publishing. `config::finder` handles searches
/// and history pages, because it has a cache.
struct config_admin_domain {
  static constexpr std::uint32_t number = 1;
  static constexpr std::uint32_t command_set = 5;
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::ConfigChange>;
  using queries = packed_query<number, pb::ConfigQuestion, pb::ConfigFindings>;

  static result<void> check(const pb::ConfigChange& command);
  static applied apply(const apply_step& step, const pb::ConfigChange& command);
  static void query(const state_reader& state,
                    const pb::ConfigQuestion& request,
                    pb::ConfigFindings& output);
};

} // namespace muster::model
