// The part of `check_runner` that repeats probes for other members.
#include <algorithm>
#include <utility>
#include <variant>

#include <sys/resource.h>

#include "actors/api/node.hpp"
#include "protocols/frontend/checks/check_runner.hpp"
#include "protocols/frontend/checks/witness_messages.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::frontend {

namespace {

constexpr std::size_t witness_queue_max = 16'384;
/// A probe that starts later might miss the owner's deadline.
constexpr auto witness_wait_max = checks::confirmation::response_grace / 2;

/// Unresponsive targets must not use up the descriptors that clients need.
std::size_t witness_probes_max() {
  static const auto limit = [] {
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    return std::clamp<std::size_t>(files.rlim_cur / 8, 16, 2'048);
  }();
  return limit;
}

/// On another host, a loopback address would be another target.
void forbid_loopback(outbound::probes::request& request) {
  request.addresses.allows =
      [allows = std::move(request.addresses.allows)](const std::string& ip) {
        return !probing::is_loopback(ip) && (!allows || allows(ip));
      };
}

} // namespace

/// Responds when it has all testimonies.
struct check_runner::witness_batch {
  witness_request request;
  std::function<void(result<std::string>)> respond;
  steady_time starts_by;
  bool shares_host = false;
  std::vector<testimony> testimonies = {};
  std::size_t finished = 0;

  void finish(std::size_t index, testimony given) {
    testimonies.at(index) = std::move(given);
    if (++finished == testimonies.size())
      respond(encode_testimonies(testimonies));
  }
};

api::question_handler check_runner::witness_handler() {
  return [this,
          post = poster()](std::string body,
                           std::function<void(result<std::string>)> respond) {
    post([this, text = std::move(body), done = std::move(respond)] {
      accept_witness_request(text, done);
    });
  };
}

void check_runner::accept_witness_request(
    std::string_view text,
    const std::function<void(result<std::string>)>& respond) {
  auto request = parse_witness_request(text);
  if (!request) {
    respond(fail(errc::invalid_argument,
                 "cannot parse a member's request to repeat health checks"));
    return;
  }
  const auto own_host = node().members()->own().host;
  const bool shares_host = request->owner_host == own_host
                           || (probing::is_loopback(request->owner_host)
                               && probing::is_loopback(own_host));
  const auto count = request->questions.size();
  const auto batch = std::make_shared<witness_batch>(
      witness_batch{std::move(*request), respond, now() + witness_wait_max,
                    shares_host, std::vector<testimony>(count)});
  for (std::size_t index = 0; index < count; ++index)
    if (witness_queue_.size() < witness_queue_max)
      witness_queue_.emplace_back(batch, index);
    else
      batch->finish(index, {});
  start_witness_probes();
  // Without frequent steps, the clock would take the probes' time for a pause.
  wake();
}

void check_runner::start_witness_probes() {
  // A probe that ends at once calls this again, which must not recurse.
  if (std::exchange(is_starting_witness_probes_, true))
    return;
  for (const auto at = now(); !witness_queue_.empty();) {
    const bool is_late = witness_queue_.front().first->starts_by < at;
    if (!is_late && witness_probes_ >= witness_probes_max())
      break;
    const auto task = std::move(witness_queue_.front());
    witness_queue_.pop_front();
    if (is_late) {
      task.first->finish(task.second, {});
      continue;
    }
    ++witness_probes_;
    spawn([this, task] { return testify(task.first, task.second); });
  }
  is_starting_witness_probes_ = false;
}

boost::asio::awaitable<void>
check_runner::testify(std::shared_ptr<witness_batch> batch, std::size_t index) {
  using checks::observation;
  using checks::opinion;
  const auto& question = batch->request.questions[index];
  auto plan = plan_for_member(question.key, question.definition);
  testimony out{plan ? opinion::undecided : plan.error()};
  if (plan) {
    if (!batch->shares_host)
      forbid_loopback(plan->request);
    const bool is_udp =
        std::holds_alternative<outbound::probes::udp>(plan->request.protocol);
    const auto got = co_await probe(std::move(plan->request));
    const auto found = observe(plan->outcome_of, got);
    if (got.error
        && got.error->what == outbound::failure::kind::forbidden_address)
      out.given = opinion::abstains;
    else if (found == observation::passed)
      out = {is_udp ? opinion::passes_silently : opinion::passes,
             encode_evidence(got)};
    else if (found != observation::skipped)
      out.given = opinion::fails;
  }
  --witness_probes_;
  batch->finish(index, std::move(out));
  start_witness_probes();
}

} // namespace muster::frontend
