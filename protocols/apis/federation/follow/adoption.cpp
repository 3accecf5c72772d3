#include "protocols/apis/federation/follow/adoption.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/frontend/store/validation.hpp"

namespace muster::federation {

namespace {
namespace adopting {

async<void> create_namespace(const records& stored, const wire::Home& claim) {
  if (claim.space() == public_namespace || claim.title().empty())
    co_return result<void>{};
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(system_clock().wall()));
  command->mutable_namespace_put()->set_id(claim.space());
  command->mutable_namespace_put()->set_name(claim.title());
  command->mutable_namespace_put()->set_description(claim.description());
  // A refusal is harmless, because configs need no record of their namespace.
  const auto done = co_await stored.at(0).propose(std::move(command));
  if (!done && done.error().code != errc::invalid_argument)
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

async<void> adopt(const records& stored, const wire::State& state,
                  const wire::HomeChange& change, const wire::Home& claim) {
  if (find_home(state, change.space()) == nullptr) {
    const auto is_taken = co_await stored.has_configs(change.space());
    MUSTER_CO_TRY(is_taken);
    const auto is_protected =
        co_await frontend::has_policy(stored.at(0), change.space());
    MUSTER_CO_TRY(is_protected);
    if (*is_taken || *is_protected)
      co_return result<void>{};
  }
  auto done = co_await stored.change_home(change);
  MUSTER_CO_TRY(done);
  spdlog::info("the home of the namespace {} is the datacenter {}",
               change.space(), change.datacenter());
  co_return co_await create_namespace(stored, claim);
}

async<void> release_if_empty(const records& stored,
                             const wire::HomeChange& change) {
  const auto is_used = co_await stored.has_configs(change.space());
  MUSTER_CO_TRY(is_used);
  if (*is_used)
    co_return result<void>{};
  co_return co_await stored.change_home(change);
}

} // namespace adopting
} // namespace

async<wire::State> adopt_claims(const records& stored, const std::string& peer,
                                const wire::Welcome& from) {
  auto state = co_await stored.state();
  MUSTER_CO_TRY(state);
  const auto changes = adoptions(*state, peer, from);
  for (const auto& change : changes) {
    const auto claim =
        std::ranges::find(from.claims(), change.space(), &wire::Home::space);
    MUSTER_CO_TRY(co_await adopting::adopt(stored, *state, change, *claim));
  }
  const auto unexported = releases(*state, peer, from);
  for (const auto& change : unexported)
    MUSTER_CO_TRY(co_await adopting::release_if_empty(stored, change));
  if (!changes.empty() || !unexported.empty())
    state = co_await stored.state();
  MUSTER_CO_TRY(state);
  auto unmarked = followed(*state, peer, from);
  std::erase_if(unmarked, [](const auto& home) { return home.is_marked(); });
  MUSTER_CO_TRY(co_await stored.mark(unmarked));
  co_return state;
}

} // namespace muster::federation
