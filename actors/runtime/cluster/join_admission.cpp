#include "actors/runtime/cluster/join_admission.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/errors.hpp"
#include "actors/core/cluster/admission.hpp"
#include "actors/core/cluster/discovery.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/runtime/cluster/join_calls.hpp"

namespace muster::runtime {

namespace {

constexpr milliseconds admission_step_timeout{10'000};

struct admission_task {
  caf::event_based_actor* self;
  placement_actor placement;
  membership_actor membership;
  pb::JoinStatus own;
  pb::JoinStatus applicant;
  std::function<void(const std::string&)> done;

  cluster::member member() const {
    return cluster::member_at(node_id{applicant.node().id()},
                              applicant.node().address());
  }
  void postpone(const std::string& why) const {
    done("the cluster cannot change its members yet: " + why);
  }
};
using admission_task_ptr = std::shared_ptr<const admission_task>;

void change_members(const admission_task_ptr& task,
                    const cluster::admission& next) {
  using what = api::change_member::what;
  const bool adds = next.what == cluster::admission::action::add;
  task->self
      ->request(task->placement, admission_step_timeout,
                api::change_member{
                    {}, adds ? what::add : what::remove, task->member()})
      .then(
          [task, adds, next](const model::outcome& o) {
            if (o.code != errc::ok) {
              task->postpone(o.message);
              return;
            }
            const auto address = cluster::address_text(task->applicant.node());
            if (adds)
              spdlog::info("node {} asked to join and was admitted", address);
            else
              spdlog::warn("member {} has lost its data directory; removing it "
                           "so that it can join again",
                           address);
            task->done(next.progress);
          },
          [task](const caf::error& e) {
            task->postpone(api::from_caf(e).message);
          });
}

void decide_admission(const admission_task_ptr& task,
                      const api::member_survey& survey) {
  if (!survey.confirmed) {
    task->postpone("partition 0 has no leader or no majority");
    return;
  }
  pb::MembershipRecord record;
  for (const auto& row : survey.rows)
    *record.add_members() = row.record;
  const auto is_down = [&](node_id id) {
    return std::ranges::any_of(survey.rows, [id](const auto& row) {
      return node_id{row.record.node()} == id
             && row.state == api::member_state::down;
    });
  };
  const auto next = cluster::admit(record, task->own, task->applicant, is_down);
  using action = cluster::admission::action;
  if (next.what == action::refuse_weaker && task->membership)
    task->self->send(task->membership,
                     peer_refused{{cluster::refusal_cause::weaker_security,
                                   task->member().id, 0, next.progress}});
  if (next.what == action::add || next.what == action::remove_former)
    change_members(task, next);
  else
    task->done(next.progress);
}

void survey_for_admission(const admission_task_ptr& task) {
  task->self
      ->request(task->placement, admission_step_timeout, api::survey_members{})
      .then(
          [task](const api::member_survey& survey) {
            decide_admission(task, survey);
          },
          [task](const caf::error& e) {
            task->postpone(api::from_caf(e).message);
          });
}

} // namespace

void admit_node(caf::event_based_actor* self, const joiner_dependencies& deps,
                const pb::JoinStatus& own, const pb::JoinStatus& applicant,
                std::function<void(const std::string&)> done) {
  const auto task = std::make_shared<const admission_task>(admission_task{
      self, deps.handles.placement.load(), deps.handles.membership.load(), own,
      applicant, std::move(done)});
  if (!task->placement) {
    task->postpone("the member is starting");
    return;
  }
  // A wrong address would add a member that nobody can reach, or remove the
  // member that really has that address.
  const auto member = task->member();
  pb::JoinRequest request;
  *request.mutable_status() = own;
  const auto on_reply = [task](const result<join_reply>& reply) {
    const auto address = cluster::address_text(task->applicant.node());
    if (!reply)
      task->done("the member cannot reach this node at " + address + " ("
                 + reply.error().message
                 + "); check --advertise and the firewall");
    else if (reply->response.status().incarnation()
             != task->applicant.incarnation())
      task->done("another node responds at " + address
                 + "; give each node its own --advertise");
    else
      survey_for_admission(task);
  };
  probe_node(self, {member.host, member.cluster_port}, deps.options.tls,
             request, on_reply);
}

} // namespace muster::runtime
