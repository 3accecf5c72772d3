#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "muster/bridge.pb.h"

/// Decides how to make the entries of both sides equal. An entry is a config, a
/// Consul key or a release. These functions are pure.
namespace muster::bridge {

namespace wire = pb::bridge;

/// Maps the keys of entries to their digests, which are never empty.
using digest_map = std::map<std::string, std::string, std::less<>>;

using reason_map = std::map<std::string, std::string, std::less<>>;

/// The entries of one side in one scope.
struct entry_listing {
  digest_map digests;
  /// Maps the keys that the bridge leaves alone on both sides to the reason.
  reason_map skipped;
  /// Maps what needs the operator's attention to the reason.
  reason_map problems;
};

enum class entry_action : std::uint8_t {
  record,  ///< both sides are equal, and only the base is outdated
  copy,    ///< write or remove the entry on the target side
  replace, ///< keep the target's version as a conflict, and then copy
  extra,   ///< only the side that follows has ever had it, so it stays
};

/// An empty digest means that the side has no such entry.
struct entry_step {
  std::string key;
  entry_action action = entry_action::record;
  wire::Side target = wire::MUSTER;
  std::string source_digest, target_digest;
  /// It needs a confirmation.
  bool is_held = false;
  /// What to store before its base, so that it stays held. Otherwise 0.
  char hold_mark = 0;
};

/// Precedes the base of an entry whose removal is held. It thus stays held
/// whatever else changes, until it is confirmed or the entry returns.
inline constexpr char held_mark = '!';
/// The same for an entry that would be overwritten.
inline constexpr char held_write_mark = '?';
std::string_view without_hold_mark(std::string_view base);

struct entry_comparison {
  entry_listing remote, muster;
  /// The digests with which both sides last agreed.
  digest_map bases;
  wire::Side writable = wire::REMOTE;
  /// Prefixes of keys with a writable side of their own. The longest decides.
  std::map<std::string, wire::Side> parts;
  /// The length of the prefix that all keys share. A key's group ends at the
  /// next slash.
  std::size_t prefix_size = 0;
  /// Either side may write the configs of these groups. After the cutover, only
  /// Muster may remove them.
  std::vector<std::string> shared_groups;
  /// Muster was restored, so every write to the remote side is held.
  bool is_restored = false;

  wire::Side writable_for(std::string_view key) const;
};

/// Returns a step for each entry that needs one. No step overwrites or removes
/// a version that differs from its base without keeping it as a conflict.
std::vector<entry_step> plan_entries(const entry_comparison& input);

constexpr wire::Side opposite(wire::Side side) {
  return side == wire::REMOTE ? wire::MUSTER : wire::REMOTE;
}

/// A version has the same ID however often it is kept.
std::string conflict_id(std::string_view scope, std::string_view key,
                        std::string_view digest);

} // namespace muster::bridge
