#include "actors/runtime/cluster/leave.hpp"

#include <algorithm>

#include <caf/after.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/api/errors.hpp"

namespace muster::runtime {

namespace {

constexpr milliseconds leave_poll_pause{50};
constexpr milliseconds leave_request_timeout{10'000};

result<void> request_own_removal(caf::scoped_actor& self,
                                 const node_context& context,
                                 const node_handles& handles,
                                 milliseconds timeout) {
  const auto placement = handles.placement.load();
  if (!placement)
    return fail(errc::unavailable, "the node is starting");
  result<void> out;
  self->request(placement, timeout,
                api::change_member{{},
                                   api::change_member::what::remove,
                                   context.members.load()->own()})
      .receive(
          [&](const model::outcome& o) {
            if (o.code != errc::ok)
              out = std::unexpected(o.to_error());
          },
          [&](const caf::error& e) {
            out = std::unexpected(api::from_caf(e));
          });
  return out;
}

} // namespace

result<void> leave_cluster(caf::actor_system& system,
                           const node_context& context,
                           const node_handles& handles, milliseconds at_most) {
  if (!context.cluster.load())
    return fail(errc::failed_precondition, "it has not finished joining");
  const auto deadline = context.time.steady() + at_most;
  caf::scoped_actor self{system};
  result<void> requested =
      fail(errc::unavailable, "the time limit was reached");
  while (!context.outsider) {
    const auto left = deadline - context.time.steady();
    if (left <= milliseconds{0})
      return requested ? fail(errc::deadline_exceeded,
                              "the handover took longer than "
                              "cluster.leave-timeout. The other members finish "
                              "the removal")
                       : requested;
    if (!requested)
      requested = request_own_removal(self, context, handles,
                                      std::min(left, leave_request_timeout));
    // The last member cannot leave, nor one that the majority depends on.
    if (!requested && requested.error().code == errc::failed_precondition)
      return requested;
    self->receive(caf::after(leave_poll_pause) >> [] {});
  }
  return {};
}

} // namespace muster::runtime
