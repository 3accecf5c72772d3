// The part of `check_runner` that asks other members to repeat failed probes.
#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/frontend/checks/check_runner.hpp"
#include "protocols/frontend/checks/dispute_monitor.hpp"
#include "protocols/frontend/checks/witness_messages.hpp"
#include "protocols/frontend/store/questions.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::frontend {

namespace {

using checks::confirmation;

std::string member_address(const cluster::member_list& members, node_id id) {
  const auto* member = members.find(id);
  return member != nullptr
             ? cluster::address_text(member->host, member->http_port)
             : "a former member";
}

/// See `probes::request::is_healthy`: a name is looked up, and up to four of
/// its addresses are probed in turn.
milliseconds duration_max_of(const outbound::probes::request& request) {
  const bool is_serial =
      request.is_healthy && !probing::is_address(request.host);
  return request.timeout * (is_serial ? 5 : 1);
}

} // namespace

checks::observation check_runner::observe(const outcome_function& outcome_of,
                                          const outbound::probes::report& got) {
  switch (outcome_of(got)) {
  case checks::outcome::success:
    return checks::observation::passed;
  case checks::outcome::failure:
    return got.error ? checks::observation::unreachable
                     : checks::observation::error_response;
  default:
    return checks::observation::skipped;
  }
}

boost::asio::awaitable<check_runner::confirmed_report>
check_runner::probe_and_confirm(probe_plan plan, checks::probed_check check) {
  check.target = cluster::address_text(plan.request.host, plan.request.port);
  check.duration_max = duration_max_of(plan.request);
  const auto id = confirmation_.begin(std::move(check), now());
  if (confirmation_.has_batches())
    wake();
  confirmed_report out;
  out.own = co_await probe(std::move(plan.request));
  auto decided =
      confirmation_.finish(id, observe(plan.outcome_of, out.own), now());
  if (!decided) {
    wake();
    const auto await_decision = [this, id](auto done) {
      awaited_decisions_.emplace(id, std::move(done));
    };
    auto awaited =
        co_await common::wait_for<confirmation::decision>(await_decision);
    decided = std::move(*awaited);
  }
  if (decided->result == confirmation::ruling::overruled)
    out.replacement = parse_evidence(decided->evidence);
  else if (decided->result == confirmation::ruling::postponed)
    out.replacement = outbound::probes::report{
        outbound::failure{outbound::failure::kind::cancelled, "postponed"}};
  co_return out;
}

std::vector<std::string>
check_runner::observers_of(const checks::check_key& key) const {
  const auto members = node().members();
  if (members->all.size() < 2)
    return {};
  std::vector<std::string> out{member_address(*members, members->self)};
  for (const auto id : confirmation_.confirmed_by(key))
    out.push_back(member_address(*members, id));
  return out;
}

void check_runner::step_confirmation() {
  const auto members = node().members();
  std::vector<confirmation::candidate> candidates;
  for (const auto& member : members->all)
    if (member.id != members->self && member.boot != 0
        && member.state != cluster::member_state::down)
      candidates.push_back(
          {member.id, member.state == cluster::member_state::up});
  confirmation_.set_candidates(std::move(candidates));

  const auto at = now();
  for (auto& decided : confirmation_.take_expired(at))
    deliver(std::move(decided));
  for (auto& batch : confirmation_.take_batches())
    spawn([this, own = std::move(batch)] { return ask_witness(own); });
  confirmation_.sweep(
      [this](const checks::check_key& key) { return owns(key); }, at);

  const auto& disputed = confirmation_.poll_disputes(at);
  if (!witnesses_.monitor || disputed == reported_disputes_)
    return;
  reported_disputes_ = disputed;
  dispute_monitor::finding found;
  if (disputed)
    found = {disputed->checks, member_address(*members, members->self),
             disputed->example_target,
             member_address(*members, disputed->reached_by)};
  witnesses_.monitor->report(witnesses_.topic, found);
}

boost::asio::awaitable<void>
check_runner::ask_witness(confirmation::batch batch) {
  const witness_request request{node().members()->own().host,
                                std::move(batch.questions)};
  // The request outlasts the deadlines of its probes.
  const auto timeout = batch.duration_max + 2 * confirmation::response_grace;
  const auto gives_up_at = node().time().steady() + timeout;
  api::ask_front_ends message{
      with_timeout(node(), timeout + confirmation::response_grace),
      common::question_about(witnesses_.topic, encode_witness_request(request)),
      batch.witness, timeout};
  const auto got = co_await common::ask(node().balancer(), std::move(message));
  std::vector<testimony> testimonies;
  if (got && !got->answers.empty())
    testimonies = parse_testimonies(got->answers.front());
  else if (node().time().steady() >= gives_up_at)
    co_return; // silence is no abstention
  // A member that is too old or not connected fails the request at once.
  testimonies.resize(
      request.questions.size(),
      {got ? checks::opinion::abstains : checks::opinion::undecided});
  const auto at = now();
  for (std::size_t index = 0; index < testimonies.size(); ++index)
    if (auto decided =
            confirmation_.receive(request.questions[index].probe, batch.witness,
                                  testimonies[index].given,
                                  std::move(testimonies[index].evidence), at))
      deliver(std::move(*decided));
}

void check_runner::deliver(confirmation::decision decided) {
  if (const auto waiting = awaited_decisions_.extract(decided.probe))
    waiting.mapped()(std::move(decided));
}

void check_runner::cancel_confirmations() {
  while (!awaited_decisions_.empty())
    deliver(
        {awaited_decisions_.begin()->first, confirmation::ruling::postponed});
}

} // namespace muster::frontend
