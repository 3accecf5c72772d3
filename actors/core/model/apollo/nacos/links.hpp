#pragma once

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/work.hpp"

/// Links: public Apollo namespaces whose releases follow a Nacos config.
namespace muster::model::apollo {

/// Creates the namespace, or reuses one that was never used. Repeating the same
/// link changes nothing.
result<nx::Linked> make_link(work& on, const nx::Change::MakeLink& requested);
/// Resets the namespace to its newly created state.
result<void> remove_link(work& on, const ap::Place& place);
/// A version that is not newer than the last changes nothing.
result<nx::Linked> follow_link(work& on, const nx::Change::Follow& next);
/// Makes the links whose last version a policy has refused try it again.
void follow_refused_again(work& on, const ap::Place& below);

void list_links(const state_reader& state, const ap::Place& below,
                nx::Found& into);
/// Reads the tables of the config's partition. Versions that were replaced
/// before they were polled come from Nacos' history.
void list_versions(const state_reader& state, const nx::Read::Versions& query,
                   nx::Found& into);

} // namespace muster::model::apollo
