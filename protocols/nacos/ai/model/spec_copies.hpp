#pragma once

#include "protocols/nacos/ai/model/document.hpp"

/// Java's SDK asks for no agent spec: it reads configs, and listens to them.
/// So each file of a version has a copy in a config, and one more config, the
/// pointer, names the version that is served. Pure, any thread.
namespace muster::nacos::ai::spec_copies {

inline constexpr std::string_view manifest_name = "manifest.json";

/// Of any part of an agent spec.
part_place place_of(std::string_view part);
/// The key under which the SDK has that resource.
std::string resource_id(const object& resource);

/// Counts the copies in the version's row of `next.index`.
void put(change& next, object& row, const object& content);
void drop(change& next, const object& row);
/// To the version of that row; null: to none.
void point(change& next, const object* row);

} // namespace muster::nacos::ai::spec_copies
