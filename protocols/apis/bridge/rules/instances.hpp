#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/naming/view.hpp"

/// How a bridge identifies instances and marks its copies. These functions are
/// pure.
namespace muster::bridge {

using naming::instance;
using instance_list = std::vector<instance>;
using service_listing = std::map<service_key, instance_list>;

/// Identifies an instance within its service.
struct address {
  std::string host;
  std::uint16_t port = 0;
  /// Consul's service ID. Several registrations can share a host and a port.
  std::string id = {};
  auto operator<=>(const address&) const = default;
};
/// The metadata that has that ID.
inline constexpr std::string_view id_key = "consul.id";
using instance_map = std::map<address, instance>;
address address_of(const instance& registered);
/// Returns the same instance in another list, or null. An instance without an
/// ID is the same as any other with its host and port.
const instance* find_same(const instance_map& instances, const address& where);

/// The metadata of a copy on the remote side: `BRIDGE_ID:DIGEST`.
inline constexpr std::string_view export_mark_key = "muster-bridge";
/// The metadata of a copy in Muster, with the value `source_of(bridge_id)`.
inline constexpr std::string_view import_mark_key = "muster.source";
/// Marks the override that keeps an instance disabled when its client moves.
inline constexpr std::string_view drain_mark_key = "muster.disabled-by";

std::string source_of(std::string_view bridge_id);

/// Whether any bridge has made it.
bool is_copy(const instance& listed);
/// Whether a tool such as nacos-sync has made it.
bool is_from_sync_tool(const instance& listed);
/// Whether it has an override with `drain_mark_key`.
bool is_drained(const naming::hosted_instance& hosted);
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

/// Leaves out the copies of bridges. Of two at one address, it prefers the one
/// that serves.
void add_original(instance_map& originals, const instance& listed);
instance_map originals_in(const instance_list& listed);
/// These are for Muster's side. They also leave out what a sync tool has
/// brought, which may come from the remote side, and undo a bridge's override.
void add_original(instance_map& originals,
                  const naming::hosted_instance& hosted);
instance_map originals_in(const naming::service_view& view);

/// The service that has this name in Consul.
service_key key_in_catalog(std::string_view name);

/// `NAMESPACE/GROUP/SERVICE`
std::string text_of(const service_key& key);
std::string text_of(const address& where);

} // namespace muster::bridge
