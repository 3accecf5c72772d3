#pragma once

#include "actors/core/model/ai/document.hpp"

/// The stored form of A2A (Agent2Agent protocol) agent cards and the rules for
/// their versions. Pure, any thread; the functions throw `rejection`.
namespace muster::model::ai::agent {

/// The prefix of a name that had to be encoded.
inline constexpr std::string_view encoded_mark = "____:";

extern const layout stored_as;

/// Encodes the name as Nacos does in config and service names.
std::string stem_of(std::string_view name);
std::string card_part(std::string_view name, std::string_view version);

/// One version as a client sends it.
struct release {
  object card = {};
  /// If empty, the agent's current type or `URL`.
  std::string registration = {};
  bool as_latest = false;
};

/// Sets a member that is absent or empty.
void fill(object& in, std::string_view name, const std::string& text);

/// Adds or overwrites a prepared version. An empty index creates the agent.
change put(const object& index, release input, std::uint64_t now_ms);
/// Copies the members that lists show from the latest version to the index.
void describe(object& index, const object& latest);
/// A blank version erases all versions.
change erase(const object& index, std::string_view version);

[[noreturn]] void reject_agent(std::string_view name);

} // namespace muster::model::ai::agent
