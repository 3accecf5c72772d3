#pragma once

#include <functional>
#include <string_view>

#include "actors/core/model/snapshot.hpp"

/// Which version of a config a reader is given.
namespace muster::config {

/// Rule types of grays that are understood; others match nobody.
inline constexpr std::string_view address_rule = "beta"; ///< comma list of IPs
inline constexpr std::string_view tag_rule = "tag";      ///< one tag
/// `zone=a,b&&env=test||user=vip`: a comma binds most closely, `||` least.
inline constexpr std::string_view label_rule = "tagv2";
/// A rule of Conflux, `zone=a%20b&&env=test`: names count without regard to
/// case, values are percent-encoded. Who fits the second kind gets nothing, and
/// so does not fall to a rule that was not meant for it.
inline constexpr std::string_view release_rule = "conflux";
inline constexpr std::string_view withheld_rule = "conflux-withheld";
/// The overlay of a staged rollout. Its expression is a `rollout::selection`.
inline constexpr std::string_view rollout_rule = "muster-rollout";

bool is_label_expression(std::string_view text) noexcept;

/// What is known of a reader; empty = nothing.
struct labels {
  /// As the reader declared it.
  std::string_view client_ip;
  /// The tag it asks for: what matches it, or nothing.
  std::string_view asked_tag;
  /// The tag it carries along: what matches it, or else the formal version. Not
  /// looked at if a tag is asked for.
  std::string_view own_tag;
  /// Its label of that name. Not looked at if a tag is asked for.
  std::function<std::string_view(std::string_view)> value_of = {};
  std::function<std::string_view(std::string_view)> value_in_any_case = {};
};

/// Pointers into the snapshot, valid while that lives.
struct choice {
  const config_version* body = nullptr; ///< null: nothing for this reader
  const gray_version* gray = nullptr;   ///< null: `body` is the formal version
  /// Set if a rollout has decided. To a selected reader, its candidate looks
  /// like the formal version.
  const gray_version* rollout = nullptr;
};

/// The reader's label `zone`; empty if it has none.
std::string_view zone_of(const labels& reader) noexcept;

/// The first gray, in the snapshot's order, whose rule matches; else the formal
/// version, unless a tag was asked for. `snapshot` may be null. Any thread.
choice choose(const config_snapshot* snapshot, const labels& reader) noexcept;

} // namespace muster::config
