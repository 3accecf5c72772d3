#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "protocols/apis/federation/link/channel.hpp"

namespace muster::federation {

struct opened_call {
  std::unique_ptr<channel> with;
  wire::Welcome welcome;
};

/// Connects to a linked datacenter, trying each address once, and sends
/// `hello`, of which only the purpose must be set. A refusal is
/// `failed_precondition`. A cluster with another identity than the link's
/// counts as unreachable, and is stored in `newcomer` if that is not null.
async<opened_call> call(site& here, const wire::State& own,
                        const wire::Link& to, wire::Hello hello,
                        std::stop_token stop,
                        std::optional<wire::Peer>* newcomer = nullptr);

/// For `common::datacenters::forward`. `here` is null once the module is gone.
async<common::forwarded_message>
forward_request(site_ptr here, std::string datacenter,
                common::forwarded_message request, std::stop_token stop);

wire::Http to_wire(common::forwarded_message from);
common::forwarded_message from_wire(const wire::Http& from);

} // namespace muster::federation
