#pragma once

#include "protocols/nacos/ai/model/document.hpp"

/// A2A agent cards: what is stored of them, and what is shown. Pure, any
/// thread; what is refused is thrown as a `rejection`.
namespace muster::nacos::ai::agent {

extern const layout stored_as;

/// The name as Nacos writes it into those of configs and services.
std::string stem_of(std::string_view name);
std::string card_part(std::string_view name, std::string_view version);
/// Where the endpoints of a version are; checks both.
service_key service_of(std::string_view space, std::string_view name,
                       std::string_view version);

/// `URL`, `SERVICE` or empty; rejects all else.
std::string registration_of(std::string_view sent);

/// One version as a client sends it.
struct release {
  object card = {};
  std::string registration = {}; ///< empty: as the agent has it, or `URL`
  bool as_latest = false;
};

/// Checks it, and fills in the members by which the other generation of the
/// protocol names its interfaces.
void prepare(object& card);

/// Adds or overwrites a version that was prepared. An empty index: a new agent.
change put(const object& index, release given, std::uint64_t now_ms);
/// The index tells of the latest version what lists show.
void describe(object& index, const object& latest);
/// A blank version stands for all.
change erase(const object& index, std::string_view version);

/// With the addresses of `hosts` in the place of its own, if there are any.
/// `choice` picks the one that becomes `url`.
object detail(const object& index, object card,
              const std::vector<naming::instance_ptr>& hosts,
              std::size_t choice);

naming::instance instance_of(const object& endpoint);

} // namespace muster::nacos::ai::agent
