#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/names.hpp"

/// Apollo's roles. None is stored: its name says all of it.
namespace muster::model::apollo::roles {

/// Among the roles of Muster's users: `apollo/Master+shop`.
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
  /// The parts that it names; they are empty where it holds for all.
  ap::Place of;
};

/// `ModifyNamespace`, in any letter case.
std::optional<kind> kind_named(std::string_view word);
std::string_view word_of(kind one);

/// `ModifyNamespace+shop+application+DEV`, in any letter case.
std::optional<role> role_named(std::string_view name);
/// The one spelling of it. Takes of the place what the kind has.
std::string name_of(const role& one);

} // namespace muster::model::apollo::roles
