#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/clients/numbers.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_clients.pb.h"

namespace muster::model {

/// What Apollo's config service answers, which instances have read it, and
/// where the members serve it.
struct apollo_clients_domain {
  static constexpr std::uint32_t number = 10;
  static constexpr std::uint32_t command_set = apollo::command_set;

  /// An instance is forgotten so long after its last read.
  static constexpr std::uint64_t kept_ms = std::uint64_t{25} * 3'600'000;
  /// A read of the same release is noted no sooner.
  static constexpr std::uint64_t quiet_ms = 600'000;
  /// Noted or forgotten by one command; releases wait behind it.
  static constexpr int batch_max = 1'000;
  /// Anybody can claim any address, so there has to be an end.
  static constexpr std::uint64_t visits_max = 1'000'000;
  static constexpr std::uint32_t page_max = 10'000;
  /// Of each thing that a client says of itself.
  static constexpr std::size_t word_bytes_max = 128;

  using change = pb::apollo::clients::Change;
  using changed = pb::apollo::clients::Changed;
  using read = pb::apollo::clients::Read;
  using found = pb::apollo::clients::Found;

  static constexpr std::array told_tables{apollo::notice_table,
                                          apollo::renewal_table};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  /// Whether it can be noted.
  static bool fits(const pb::apollo::clients::Visit& visit);

  static result<void> check(const change& what);
  static applied apply(const apply_step& step, const change& what);
  static void query(const state_reader& state, const read& what, found& answer);
};

} // namespace muster::model
