#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/clients/numbers.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_clients.pb.h"

namespace muster::model {

/// Serves the reads of Apollo's config service, and stores which instances have
/// read what and where each member serves the API.
struct apollo_clients_domain {
  static constexpr std::uint32_t number = 10;
  static constexpr std::uint32_t command_set = apollo::command_set;
  static constexpr std::uint32_t short_ids_command_set = 10;

  /// An instance is removed this long after its last read.
  static constexpr std::uint64_t kept_ms = std::uint64_t{25} * 3'600'000;
  /// The minimum interval between recorded reads of the same release.
  static constexpr std::uint64_t quiet_ms = 600'000;
  /// The most visits that one command adds or removes, because releases wait
  /// behind it.
  static constexpr int batch_max = 1'000;
  /// Clients can claim any address, so the number of records needs a limit.
  static constexpr std::uint64_t visits_max = 1'000'000;
  static constexpr std::uint32_t page_max = 10'000;
  /// The limit for each field that a client reports about itself.
  static constexpr std::size_t word_bytes_max = 128;

  using change = pb::apollo::clients::Change;
  using changed = pb::apollo::clients::Changed;
  using read = pb::apollo::clients::Read;
  using found = pb::apollo::clients::Found;

  static constexpr std::array watched_tables{apollo::notice_table,
                                             apollo::renewal_table};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  /// Whether the visit is valid and can be recorded.
  static bool fits(const pb::apollo::clients::Visit& visit);

  static std::uint32_t command_set_of(const change& update);
  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model
