#pragma once

#include "actors/core/model/ai/document.hpp"

/// The Nacos Java SDK does not request AI agent specs; it reads and watches
/// configs. Each file of a version is therefore copied to a config, and one
/// more config, the pointer, names the served version. These pure functions can
/// run on any thread.
namespace muster::model::ai::spec_copies {

inline constexpr std::string_view manifest_name = "manifest.json";

/// Returns the config that stores a part of an agent spec.
part_place place_of(std::string_view part);
/// Returns the key that the SDK uses for the resource.
std::string resource_id(const object& resource);

/// Adds the copies and records their count in `row`, which is in `next.index`.
void put(change& next, object& row, const object& content);
void drop(change& next, const object& row);
/// Sets the pointer to the version in `row`, or deletes it if `row` is null.
void point(change& next, const object* row);

} // namespace muster::model::ai::spec_copies
