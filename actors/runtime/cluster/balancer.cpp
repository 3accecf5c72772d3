#include "actors/runtime/cluster/balancer.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/member_name.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/node/handles.hpp"

namespace muster::runtime {

namespace {

/// To oneself: send clients away if this node drains.
struct look_at_drain {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look_at_drain)

namespace muster::runtime {

namespace {

using balancer_impl =
    api::balancer_actor::extend<caf::reacts_to<look_at_drain>>;

constexpr milliseconds balance_interval{500};
/// What Nacos waits for members.
constexpr milliseconds survey_timeout{1'000};
constexpr milliseconds move_timeout{2'000};
/// How often an isolated node asks its SDKs to move. They keep arriving from
/// other sick nodes at first. Later, most are returning because they have found
/// no majority, so the interval grows with the time of the isolation.
constexpr int isolation_time_per_interval = 8;
constexpr milliseconds first_isolation_interval{5'000};
constexpr milliseconds longest_isolation_interval{300'000};
/// A node that drains sends so many away at once, or a tenth.
constexpr std::uint64_t drained_at_once_min = 100;

cluster::node_load load_of(const cluster::member& m,
                           const pb::ClientsReport& report) {
  return {.node = m.id,
          .address = m.address(),
          .connections = report.connections(),
          .sdks = report.sdks(),
          .load = report.load(),
          .cpu = report.cpu()};
}

class balancer_state {
public:
  static constexpr const char* actor_name = "balancer";

  balancer_state(balancer_impl::pointer self, balancer_parts parts)
      : self_(self), parts_(parts) {
    look();
  }

  caf::result<api::load_survey> survey();
  caf::result<api::front_end_answers> ask_others(const api::ask_front_ends& m);
  caf::result<api::clients_balanced> balance(double factor);
  void look();

private:
  using surveyed = std::function<void(api::load_survey)>;
  using reported = std::function<void(const pb::ClientsReport&)>;
  using failed = std::function<void(const error&)>;

  void gather(surveyed done);
  void call(node_id to, const pb::ClientsCall& what, milliseconds at_most,
            const reported& done, const failed& otherwise);
  void move(const std::vector<cluster::client_move>& moves, owed_reply to);

  void leave_if_isolated(api::client_streams& streams,
                         const fitness::cluster_view& view,
                         const cluster::member_list& members);

  balancer_impl::pointer self_;
  balancer_parts parts_;
  steady_time isolation_asked_at_{};
};

/// Asks that member's peer receiver, or does it here.
void balancer_state::call(node_id to, const pb::ClientsCall& what,
                          milliseconds at_most, const reported& done,
                          const failed& otherwise) {
  if (to == parts_.context.members.load()->self) {
    done(serve_clients_call(what, parts_.handles.clients.load().get()));
    return;
  }
  const auto peer_sender = parts_.handles.peer_sender.load();
  if (!peer_sender) {
    otherwise(
        {errc::unavailable, "the cluster transport is restarting; try again"});
    return;
  }
  self_
      ->request(peer_sender, at_most,
                clients_at{to, what.SerializeAsString(), at_most})
      .then(
          [done, otherwise](const std::string& bytes) {
            pb::ClientsReport report;
            if (report.ParseFromString(bytes))
              done(report);
            else
              otherwise({errc::data_loss, "cannot parse a member's response"});
          },
          [otherwise](const caf::error& e) { otherwise(api::from_caf(e)); });
}

void balancer_state::gather(surveyed done) {
  struct gathering {
    api::load_survey found;
    std::size_t missing;
    surveyed done;
    void one_less() {
      if (--missing > 0)
        return;
      std::ranges::sort(found.rows, {}, &cluster::node_load::address);
      done(std::move(found));
    }
  };
  const auto members = parts_.context.members.load();
  const auto all = members->all.size();
  const auto job =
      std::make_shared<gathering>(gathering{{{}, all}, all, std::move(done)});
  for (const auto& each : members->all)
    call(
        each.id, {}, survey_timeout,
        [job, each](const pb::ClientsReport& report) {
          job->found.rows.push_back(load_of(each, report));
          job->one_less();
        },
        [job](const error&) { job->one_less(); });
}

caf::result<api::load_survey> balancer_state::survey() {
  auto to = share(reply{self_});
  gather([to](api::load_survey found) { to->deliver(std::move(found)); });
  return caf::delegated<api::load_survey>{};
}

caf::result<api::front_end_answers>
balancer_state::ask_others(const api::ask_front_ends& m) {
  struct asking {
    reply to;
    api::front_end_answers found = {};
    std::size_t missing = 1;
    void one_less() {
      if (--missing == 0)
        to.deliver(std::move(found));
    }
  };
  const auto job = std::make_shared<asking>(asking{reply{self_}});
  pb::ClientsCall what;
  what.set_question(m.question);
  const auto members = parts_.context.members.load();
  for (const auto& each : members->all) {
    // A member that has never responded may not even be running.
    if (each.id == members->self || each.state == cluster::member_state::down
        || each.boot == 0 || (m.only.value != 0 && each.id != m.only))
      continue;
    ++job->missing;
    const auto take = [job,
                       from = each.address()](const pb::ClientsReport& report) {
      if (report.has_answer())
        job->found.answers.push_back(report.answer());
      else
        job->found.silent.push_back(from);
      job->one_less();
    };
    call(each.id, what, m.timeout, take,
         [take](const error&) { take({}); });
  }
  job->one_less();
  return caf::delegated<api::front_end_answers>{};
}

caf::result<api::clients_balanced> balancer_state::balance(double factor) {
  auto to = share(reply{self_});
  gather([this, to, factor](api::load_survey found) {
    // A member that starts or drains has few clients, but must not get more.
    const auto members = parts_.context.members.load();
    std::erase_if(found.rows, [&members](const cluster::node_load& row) {
      const auto* const member = members->find(row.node);
      return member == nullptr || member->state != cluster::member_state::up;
    });
    move(cluster::balance(std::move(found.rows), factor), to);
  });
  return caf::delegated<api::clients_balanced>{};
}

void balancer_state::move(const std::vector<cluster::client_move>& moves,
                          owed_reply to) {
  struct moving {
    api::clients_balanced done;
    std::size_t missing;
    owed_reply to;
    std::optional<error> failure = {};
    void one_less() {
      if (--missing > 0)
        return;
      if (failure)
        to->fail(*failure);
      else
        to->deliver(done);
    }
  };
  if (moves.empty()) {
    to->deliver(api::clients_balanced{});
    return;
  }
  const auto job =
      std::make_shared<moving>(moving{{}, moves.size(), std::move(to)});
  for (const auto& each : moves) {
    pb::ClientsCall what;
    what.set_shed(true);
    what.set_keep(each.keep);
    what.set_target(each.target);
    const auto from =
        cluster::member_name(parts_.context.members.load(), each.from);
    call(
        each.from, what, move_timeout,
        [job, each, from](const pb::ClientsReport& report) {
          spdlog::info("member {} asked {} clients to move to {}", from,
                       report.asked(), each.target);
          job->done.asked += report.asked();
          job->one_less();
        },
        [job](const error& e) {
          job->failure = error{errc::unavailable, e.message};
          job->one_less();
        });
  }
}

/// An isolated node cannot know whether the others have failed or are working
/// without it. SDKs can find that out, and return if they reach no other member.
void balancer_state::leave_if_isolated(api::client_streams& streams,
                                       const fitness::cluster_view& view,
                                       const cluster::member_list& members) {
  const auto now = parts_.context.time.steady();
  const auto interval =
      std::clamp(view.own.evidence / isolation_time_per_interval,
                 first_isolation_interval, longest_isolation_interval);
  if (view.own.cause != fitness::ailment::isolated
      || now < isolation_asked_at_ + interval)
    return;
  isolation_asked_at_ = now;
  // Without a target, Java's config client draws a member, and often this one.
  std::vector<std::string> silent;
  for (const auto& member : members.all)
    if (const auto* peer = view.find(member.id);
        peer != nullptr && !peer->reported)
      silent.push_back(member.address());
  streams.shed(0, silent);
}

void balancer_state::look() {
  self_->delayed_send(self_, balance_interval, look_at_drain{});
  const auto members = parts_.context.members.load();
  const auto streams = parts_.handles.clients.load();
  const auto* own = members->find(members->self);
  const auto fitness = parts_.handles.fitness.load();
  if (!streams || !own || !fitness)
    return;
  leave_if_isolated(*streams, *fitness, *members);
  if (own->state != cluster::member_state::draining && !fitness->own.steps_aside)
    return;
  const auto targets = cluster::refuges(*members);
  const auto here = streams->counts().sdks;
  if (targets.empty() || here == 0)
    return;
  const auto some = std::min<std::size_t>(
      here, std::max<std::size_t>(drained_at_once_min,
                                  here - cluster::kept_at_once(here, 0)));
  streams->shed(here - some, targets);
}

using balancer_ptr = balancer_impl::stateful_pointer<holder<balancer_state>>;

balancer_impl::behavior_type balancer(balancer_ptr self,
                                      const balancer_parts& parts) {
  auto& s = self->state.it.emplace(self, parts);
  drop_unexpected(self);
  return {
      [&s](const api::survey_loads&) { return s.survey(); },
      [&s](const api::ask_front_ends& m) { return s.ask_others(m); },
      [&s](const api::balance_clients& m) { return s.balance(m.factor); },
      [&s](look_at_drain) { s.look(); },
  };
}

} // namespace

api::balancer_actor spawn_balancer(caf::actor_system& system,
                                   balancer_parts parts) {
  return system.spawn(balancer, parts);
}

pb::ClientsReport serve_clients_call(const pb::ClientsCall& call,
                                     api::client_streams* streams) {
  pb::ClientsReport out;
  double load = 0;
  if (getloadavg(&load, 1) == 1) {
    out.set_load(load);
    out.set_cpu(std::min(
        1.0, load / std::max(1U, std::thread::hardware_concurrency())));
  }
  if (!streams)
    return out;
  const auto counts = streams->counts();
  out.set_connections(counts.all);
  out.set_sdks(counts.sdks);
  if (!call.shed())
    return out;
  std::vector<std::string> targets;
  if (!call.target().empty())
    targets.push_back(call.target());
  out.set_asked(
      streams->shed(cluster::kept_at_once(counts.sdks, call.keep()), targets));
  return out;
}

} // namespace muster::runtime
