#pragma once

#include "actors/core/model/ai/agent.hpp"
#include "protocols/apis/nacos/ai/model/document.hpp"

/// Validates and renders agent cards, which describe AI agents in the
/// Agent2Agent (A2A) protocol. Pure, any thread. Bad input throws `rejection`.
namespace muster::nacos::ai::agent {

using model::ai::agent::card_part;
using model::ai::agent::release;
using model::ai::agent::stem_of;
using model::ai::agent::stored_as;

/// Returns the service with a version's endpoints. Validates name and version.
service_key service_of(std::string_view space, std::string_view name,
                       std::string_view version);

/// Accepts `URL`, `SERVICE` or "", and rejects anything else.
std::string registration_of(std::string_view sent);

/// Validates the card and adds the members that the other A2A protocol version
/// uses for its interfaces.
void prepare(object& card);

/// Returns the card, with its addresses replaced by those of `hosts` if there
/// are any. `choice` selects the one that becomes `url`.
object detail(const object& index, object card,
              const std::vector<naming::instance_ptr>& hosts,
              std::size_t choice);

naming::instance instance_of(const object& endpoint);

} // namespace muster::nacos::ai::agent
