#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/view.hpp"
#include "muster/federation.pb.h"
#include "muster/sync.pb.h"

/// What datacenters send to each other: each entry is the whole current state
/// of one service or config. Pure, any thread.
namespace muster::federation {

namespace wire = pb::federation;

/// The first byte of an entry's key. The rest is the key of the config or the
/// service, or the name in the Consul catalog in lower case.
enum class entry_kind : char { config = 'c', catalog = 'k', service = 's' };

inline std::string entry_key(entry_kind kind, std::string_view rest) {
  return std::string(1, static_cast<char>(kind)).append(rest);
}
inline bool is_of_kind(std::string_view key, entry_kind kind) {
  return key.starts_with(static_cast<char>(kind));
}
/// These return nullopt for another kind, and for a malformed key.
std::optional<config_key> config_in(std::string_view key);
std::optional<service_key> service_in(std::string_view key);

inline constexpr std::size_t entry_bytes_max = std::size_t{32} << 20U;
inline constexpr std::size_t entry_instances_max = 10'000;

/// No entry has this digest. It makes a comparison send the entry again.
inline constexpr std::uint64_t unknown_digest = 1;
/// Never 0 or `unknown_digest`.
std::uint64_t digest_of(std::string_view bytes);

/// Digests by the keys of entries.
using listing = std::map<std::string, std::uint64_t, std::less<>>;

/// `NAMESPACE` or `NAMESPACE/[GROUP@@]SERVICE`, in which `*` is any text.
bool is_exported(std::span<const std::string> patterns,
                 const key_view& service);

/// These have the digest 0 if there is nothing to export. Null is allowed.
wire::Entry service_entry(const service_key& key,
                          const naming::service_view* view);
wire::Entry catalog_entry(std::string_view name, const catalog::service* found);
wire::Entry config_entry(wire::Found::ConfigRow row);

/// The sender of configs. It is nullopt while this cluster has no identity,
/// because a member may then not know the field.
using config_source = std::optional<wire::ConfigCopy::Source>;

/// Whether a follower last received the row from this source, in this epoch.
bool is_received_from(const wire::Found::ConfigRow& row, std::uint64_t epoch,
                      const config_source& from);
/// The digest of a follower's row for a comparison. Each config is received
/// once in each epoch and from each identity, so that a later home knows what
/// had been replicated.
std::uint64_t digest_of_copy(const wire::Found::ConfigRow& row,
                             std::uint64_t epoch, const config_source& from);

/// The sync domain's source for a datacenter's instances.
std::string source_of(std::string_view datacenter);

/// These turn a received entry into its part of a command, or return nullopt
/// if it is malformed.
std::optional<pb::SyncChange::Instances>
instances_in(const wire::Entry& entry, const std::string& datacenter);
std::optional<wire::CatalogCopy> catalog_copy_in(const wire::Entry& entry);
std::optional<wire::ConfigCopy> config_copy_in(const wire::Entry& entry,
                                               const wire::Home& home,
                                               const config_source& from);

/// Names an entry for an operator.
std::string describe_entry(std::string_view key);

} // namespace muster::federation
