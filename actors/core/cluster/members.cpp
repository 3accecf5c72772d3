#include "actors/core/cluster/members.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/core/model/command_set.hpp"

namespace muster::cluster {

std::string member::address() const {
  return host + ":" + std::to_string(http_port);
}

const member* member_list::find(node_id id) const {
  const auto found = std::ranges::find(all, id, &member::id);
  return found != all.end() ? &*found : nullptr;
}

const member& member_list::own() const {
  const auto* found = find(self);
  MUSTER_INVARIANT(found != nullptr, "a node is in its own list of members");
  return *found;
}

result<void> check_all_apply(const member_list& members,
                             std::uint32_t command_set) {
  const member* unknown = nullptr;
  for (const auto& m : members.all) {
    // The first release reports no set, and applies the first one.
    if (m.id == members.self || std::max(m.command_set, 1U) >= command_set)
      continue;
    if (m.state == member_state::down) {
      // Using a recorded set ends the upgrade for good: the member could not
      // return with its version, and no other member could go back to it.
      if (command_set >= model::first_recorded_set
          && (m.boot != 0 || m.command_set != 0))
        return fail(errc::failed_precondition,
                    "member " + m.address()
                        + " is down, and its version does not support this "
                          "write: remove the member, or update it first",
                    error_reason::member_too_old);
      continue;
    }
    if (m.boot != 0)
      return fail(errc::failed_precondition,
                  "member " + m.address() + " runs version " + m.version
                      + ", which does not support this write: update it first",
                  error_reason::member_too_old);
    unknown = &m;
  }
  if (unknown != nullptr)
    return fail(errc::unavailable,
                "member " + unknown->address()
                    + " has not reported its version yet; try again",
                error_reason::member_version_unknown);
  return {};
}

member_list_ptr alone(member self) {
  const auto id = self.id;
  return std::make_shared<const member_list>(
      member_list{.self = id, .all = {std::move(self)}});
}

node_id id_of(std::string_view host, std::uint16_t http_port) {
  const auto hash = fnv1a(std::string(host) + ":" + std::to_string(http_port));
  return node_id{hash != 0 ? hash : 1};
}

std::string address_text(std::string_view host, std::uint32_t port) {
  const std::string name(host);
  return (name.contains(':') ? '[' + name + ']' : name) + ':'
         + std::to_string(port);
}

std::string_view name_of(member_state state) {
  switch (state) {
  case member_state::starting:
    return "STARTING";
  case member_state::up:
    return "UP";
  case member_state::suspicious:
    return "SUSPICIOUS";
  case member_state::down:
    return "DOWN";
  case member_state::draining:
    return "ISOLATION";
  }
  return "DOWN";
}

} // namespace muster::cluster
