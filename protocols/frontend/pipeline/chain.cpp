#include "protocols/frontend/pipeline/chain.hpp"

#include <utility>

#include "actors/core/fitness/view.hpp"

namespace muster::pipeline {

namespace {

std::optional<denial> denial_of(std::optional<common::overload> over) {
  if (!over)
    return std::nullopt;
  return denial{denial::cause::rate_limit,
                {errc::resource_exhausted, std::move(over->message)},
                over->wait};
}

} // namespace

std::optional<denial>
chain::check_state(const common::permission& needs) const {
  if (needs.is_served_while_closed() || !api::is_closed(*node_))
    return std::nullopt;
  if (needs.served == common::availability::while_lagging
      && !api::is_closed_to_stale_reads(*node_))
    return std::nullopt;
  return denial{denial::cause::closed,
                {errc::unavailable,
                 "this node is not serving requests; retry on another node"}};
}

bool chain::can_wait_elsewhere(const common::permission& needs) const {
  return !node_->facts().standalone && needs.what != common::action::write
         && needs.served == common::availability::while_serving;
}

std::optional<denial> chain::check_waiting() const {
  const auto fitness = node_->fitness();
  if (!fitness || (!fitness->own.steps_aside && !fitness->may_be_cut_off))
    return std::nullopt;
  return denial{denial::cause::closed,
                {errc::unavailable, "this node is unfit and may miss changes; "
                                    "retry on another node"}};
}

std::optional<denial> chain::limit_address(const request_view& request) const {
  if (!limits_requests())
    return std::nullopt;
  return denial_of(
      traffic_->arrive(request.point, request.needs, request.address));
}

verdict chain::admit_caller(const request_view& request) const {
  const common::scope where = request.needs.where;
  const auto shown = auth_->guards(where) ? request.credentials()
                                          : common::shown_credentials{};
  auto known = auth_->recognise(where, request.through, request.address, shown);
  if (!known)
    return {.needs_log_in = true};
  return decide(request, std::move(*known));
}

verdict chain::admit(const request_view& request) const {
  auto denied = check_state(request.needs);
  if (!denied)
    denied = limit_address(request);
  if (denied)
    return {.denied = std::move(denied)};
  return admit_caller(request);
}

boost::asio::awaitable<verdict>
chain::log_in(const request_view& request) const {
  const auto shown = request.credentials();
  std::string user(shown.user);
  std::string password(shown.password);
  auto known = co_await auth_->log_in(request.through, request.address,
                                      std::move(user), std::move(password));
  co_return decide(request, std::move(known));
}

verdict chain::decide(const request_view& request,
                      result<common::admitted> known) const {
  if (!known)
    return {.denied =
                denial{denial::cause::credentials, std::move(known.error())}};
  auto denied = authorize(request, known->caller);
  if (!denied)
    denied = limit_caller(request, known->caller);
  return {.denied = std::move(denied), .who = std::move(*known)};
}

std::optional<denial> chain::authorize(const request_view& request,
                                       const access::caller& caller) const {
  auto allowed = auth_->decide(request.needs, caller,
                               [&request] { return request.resources(); });
  if (allowed)
    return std::nullopt;
  const bool is_known = caller.who && !caller.who->name.empty();
  return denial{is_known ? denial::cause::permission : denial::cause::anonymous,
                std::move(allowed.error())};
}

std::optional<denial> chain::limit_caller(const request_view& request,
                                          const access::caller& caller) const {
  if (!limits_requests())
    return std::nullopt;
  return denial_of(traffic_->go_on(request.point, request.needs, caller));
}

} // namespace muster::pipeline
