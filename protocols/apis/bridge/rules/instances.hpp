#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/view.hpp"

/// How a bridge identifies instances and marks its copies. These functions are
/// pure.
namespace muster::bridge {

using naming::instance;
using instance_list = std::vector<instance>;
using service_listing = std::map<service_key, instance_list>;

using address = std::pair<std::string, std::uint16_t>;
using instance_map = std::map<address, instance>;
address address_of(const instance& registered);

/// The metadata of a copy on the remote side: `BRIDGE_ID:DIGEST`.
inline constexpr std::string_view export_mark_key = "muster-bridge";
/// The metadata of a copy in Muster, with the value `source_of(bridge_id)`.
inline constexpr std::string_view import_mark_key = "muster.source";
/// Marks the override that keeps an instance disabled when its client moves.
inline constexpr std::string_view drain_mark_key = "muster.disabled-by";

std::string source_of(std::string_view bridge_id);

/// Whether a bridge or a tool such as nacos-sync has made it.
bool is_copy(const instance& listed);
bool is_exported_by(const instance& listed, std::string_view bridge_id);
/// Whether clients send requests to it.
bool is_serving(const instance& listed);

/// Covers all that a copy keeps of its original.
std::string digest_of(const instance& listed);
instance as_import(instance original, std::string_view bridge_id);
instance as_export(instance original, std::string_view bridge_id);
/// Whether `listed` is what the remote side has made of `exported`. It compares
/// the marks, because neither Nacos nor Consul stores every value unchanged.
bool is_current(const instance& listed, const instance& exported);

/// Leaves out copies. Of two at one address, it prefers the one that serves.
instance_map originals_in(const instance_list& listed);
/// The instances of the view that the bridge copies to the remote side.
/// Those with a warning in `checks`, which may be null, get
/// `catalog::status_key`.
instance_map originals_in(const naming::service_view& view,
                          const catalog::table_snapshot_ptr& checks);

/// `NAMESPACE/GROUP/SERVICE`
std::string text_of(const service_key& key);
std::string text_of(const address& where);

} // namespace muster::bridge
