#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/edit_distance.hpp"

/// What a client gets when it reads a config, and why.
namespace muster::frontend {

/// What the caller says about the client. Empty fields are not known.
struct client_description {
  std::string ip = {};
  /// The tag or the single label by which it asks for a gray version.
  std::string tag = {};
  std::vector<std::pair<std::string, std::string>> labels = {};
  /// Without it, permissions are not checked.
  std::optional<access::caller> caller = {};
  bool is_anonymous = false;

  std::string_view label(std::string_view name) const {
    for (const auto& [given, value] : labels)
      if (ascii::equal_ignoring_case(given, name))
        return value;
    return {};
  }
};

struct delivery {
  enum class kind : std::uint8_t { main, gray, rollout, nothing, denied };

  kind gets = kind::nothing;
  std::string reason = {};
  std::string ip = {};
  std::string app = {};
  /// An MD5, a release key or a version number.
  std::string version = {};
  std::string gray = {}; ///< its name
  std::string missing_permission = {};
  /// The version that a listening client has last reported.
  std::optional<std::string> held = {};
  /// Of the rollout that has decided, whether or not it has selected the
  /// client.
  std::optional<std::uint64_t> rollout_seed = {};
};

inline void describe_selection(bool is_selected, delivery& out) {
  out.gets = is_selected ? delivery::kind::rollout : delivery::kind::main;
  out.reason = is_selected ? "a staged rollout has selected it"
                           : "a staged rollout has not selected it yet";
}

/// Whether the names differ at most in case and by a typing error or two.
inline bool is_near_name(std::string_view typed, std::string_view existing) {
  constexpr std::size_t typing_errors_max = 2;
  const auto limit = std::min(typing_errors_max, typed.size() / 4);
  return edit_distance(ascii::lower(typed), ascii::lower(existing), limit)
         <= limit;
}

} // namespace muster::frontend
