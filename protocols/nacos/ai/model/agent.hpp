#pragma once

#include "protocols/nacos/ai/model/document.hpp"

/// The stored and displayed forms of A2A agent cards. These pure functions can
/// run on any thread. They throw `rejection` for invalid input.
namespace muster::nacos::ai::agent {

extern const layout stored_as;

/// Encodes the name as Nacos does in config and service names.
std::string stem_of(std::string_view name);
std::string card_part(std::string_view name, std::string_view version);
/// Returns the service with a version's endpoints. Validates name and version.
service_key service_of(std::string_view space, std::string_view name,
                       std::string_view version);

/// Accepts `URL`, `SERVICE` or "", and rejects anything else.
std::string registration_of(std::string_view sent);

/// One version as a client sends it.
struct release {
  object card = {};
  /// If empty, the agent's current type or `URL`.
  std::string registration = {};
  bool as_latest = false;
};

/// Validates the card and adds the members that the other A2A protocol version
/// uses for its interfaces.
void prepare(object& card);

/// Adds or overwrites a prepared version. An empty index creates the agent.
change put(const object& index, release given, std::uint64_t now_ms);
/// Copies the members that lists show from the latest version to the index.
void describe(object& index, const object& latest);
/// A blank version erases all versions.
change erase(const object& index, std::string_view version);

/// Returns the card, with its addresses replaced by those of `hosts` if there
/// are any. `choice` selects the one that becomes `url`.
object detail(const object& index, object card,
              const std::vector<naming::instance_ptr>& hosts,
              std::size_t choice);

naming::instance instance_of(const object& endpoint);

} // namespace muster::nacos::ai::agent
