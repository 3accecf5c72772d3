#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/model/domain_list.hpp"
#include "muster/conflux_mirror.pb.h"

namespace muster::model {

/// Copies releases of Conflux, the config release API, to Nacos configs: the
/// default as the formal version, and labeled rules as gray versions. Partition
/// 0 lists pending updates; each is a command for its config's partition.
struct release_mirror_domain {
  static constexpr std::uint32_t number = 6;
  static constexpr std::uint32_t command_set = 6;
  /// The limit for the contents of one config's rules. Contents beyond it are
  /// withheld.
  static constexpr std::size_t contents_bytes_max = std::size_t{24} << 20U;
  static constexpr int page_rows_max = 256;
  static constexpr std::size_t page_bytes_max = std::size_t{4} << 20U;

  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::conflux::Mirror>;
  using queries =
      packed_query<number, pb::conflux::MirrorsRead, pb::conflux::Mirrors>;

  static std::uint32_t command_set_of(const pb::conflux::Mirror& mirror);
  static result<void> check(const pb::conflux::Mirror& mirror);
  static applied apply(const apply_step& step,
                       const pb::conflux::Mirror& mirror);
  static void query(const state_reader& state,
                    const pb::conflux::MirrorsRead& request,
                    pb::conflux::Mirrors& output);
};

namespace releases {

/// `of` is a `Mirror` or a `Name`.
template <class Named>
pb::ConfigKey nacos_key(const Named& of) {
  pb::ConfigKey key;
  key.set_namespace_id(of.tenant());
  key.set_group(of.app() + "." + of.env());
  key.set_data_id(of.name());
  return key;
}

/// The mirror's note for a name conflict. The Nacos config is left unchanged.
inline constexpr const char* name_is_taken =
    "Nacos has a config of its own under this name";

/// Returns `conflux-01` for place 0. The name orders gray versions of equal
/// priority.
std::string gray_name(std::uint32_t place);

} // namespace releases

} // namespace muster::model
