#pragma once

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/work.hpp"

/// Public namespaces whose releases follow a config of Nacos.
namespace muster::model::apollo {

/// Makes the namespace, unless it is there and was never used. The same link
/// again changes nothing.
result<nx::Linked> make_link(work& on, const nx::Change::MakeLink& wanted);
/// Leaves the namespace as if it had just been made.
result<void> remove_link(work& on, const ap::Place& place);
/// A version that is not newer than the last changes nothing.
result<nx::Linked> follow_link(work& on, const nx::Change::Follow& next);

void list_links(const state_reader& state, const ap::Place& below,
                nx::Found& into);
/// Of the tables of the config's partition. Nacos' history has those that were
/// replaced before anybody looked.
void list_versions(const state_reader& state, const nx::Read::Versions& what,
                   nx::Found& into);

} // namespace muster::model::apollo
