#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/names.hpp"

/// Apollo's roles. They are not stored, because a role's name describes it
/// fully.
namespace muster::model::apollo::roles {

/// The prefix among Muster's role names, as in `apollo/Master+shop`.
inline constexpr std::string_view front = "apollo/";

enum class kind : std::uint8_t {
  master,
  manage_masters,
  modify,
  release,
  modify_cluster,
  release_cluster,
  create_app,
  manage_users,
};

struct role {
  kind is = kind::master;
  /// The role's scope. An empty part applies to all.
  ap::Place of;
};

/// Parses a word such as `ModifyNamespace`, in any letter case.
std::optional<kind> kind_named(std::string_view word);
std::string_view word_of(kind kind);

/// Parses a name like `ModifyNamespace+shop+application+DEV`, ignoring case.
std::optional<role> role_named(std::string_view name);
/// Returns the canonical name. It uses only the parts of the place that the
/// kind has.
std::string name_of(const role& role);

} // namespace muster::model::apollo::roles
