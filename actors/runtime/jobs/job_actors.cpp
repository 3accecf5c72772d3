#include "actors/runtime/jobs/job_actors.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/atom.hpp>
#include <caf/event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/row_events.hpp"
#include "actors/core/base/backoff.hpp"
#include "actors/runtime/base/actor_restarts.hpp"
#include "actors/runtime/base/exit_text.hpp"

namespace muster::runtime {

namespace {

/// The node's state has no event. It is checked this often, but only while it
/// holds back a round that is due.
constexpr milliseconds job_state_poll_interval{25};

struct job_dependencies {
  api::node& node;
  api::row_watches& watches;
  const api::job_host& host;
};

/// Feeds the events of a job's slot into its schedule, and launches the rounds.
class job_actor final : public caf::event_based_actor {
public:
  job_actor(caf::actor_config& config, job_dependencies with,
            std::shared_ptr<job_slot> slot, std::uint64_t generation,
            caf::actor_addr parent)
      : caf::event_based_actor(config), with_(with), slot_(std::move(slot)),
        generation_(generation), parent_(std::move(parent)) {}

  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg&) { quit(); });
    if (const auto parent = caf::actor_cast<caf::actor>(parent_))
      monitor(parent);
    else
      quit();
    // Subscribing before the first round leaves no gap.
    subscribe();
    return {[this](caf::update_atom) { advance(); },
            [this](const api::row_event& event) { on_rows(event); },
            [this](caf::tick_atom) {
              if (timer_ && *timer_ <= with_.node.time().steady())
                timer_.reset();
              advance();
            }};
  }

  void on_exit() override {
    for (const auto& rows : selectors_)
      with_.watches.remove(subscriber_, rows);
    selectors_.clear();
    subscriber_.reset(); // it holds this actor
  }

private:
  void subscribe() {
    if (slot_->spec().tables.empty())
      return;
    subscriber_ =
        std::make_shared<api::row_subscriber>(caf::actor{this}, nullptr);
    with_.watches.attach(subscriber_);
    const std::uint64_t last = with_.node.facts().partitions;
    for (const auto table : slot_->spec().tables)
      for (std::uint64_t at = 0; at <= last; ++at)
        selectors_.push_back(
            api::row_selector::whole_table(partition_id{at}, table));
    for (const auto& rows : selectors_)
      with_.watches.add(subscriber_, rows);
  }

  void on_rows(const api::row_event& event) {
    using kind = api::row_event::kind;
    switch (event.what) {
    case kind::changed:
      --subscriber_->backlog;
      break;
    case kind::table_unknown:
      if (std::ranges::find(selectors_, event.rows) == selectors_.end())
        return;
      break;
    case kind::partition_unknown:
      break;
    case kind::overflowed:
      subscriber_->has_overflowed = false;
      break;
    case kind::restarted:
      with_.watches.restore(subscriber_, selectors_);
      break;
    case kind::interrupted:
      return;
    }
    slot_->rows_changed();
  }

  void advance() {
    auto events = slot_->take_events(generation_);
    if (events.must_quit)
      quit();
    if (!events.is_started)
      return;
    const auto now = with_.node.time().steady();
    if (!schedule_)
      schedule_.emplace(slot_->spec().scope, slot_->spec().timing,
                        events.has_round);
    schedule_->set_term(events.term);
    if (events.result)
      schedule_->finish(*events.result, now);
    if (events.is_woken)
      schedule_->wake();
    if (events.rows_changed)
      schedule_->rows_changed();
    const auto due = schedule_->next_round();
    // Resuming the integration wakes the job.
    if (!due || is_suspended())
      return;
    if (*due > now)
      set_timer(*due, now);
    else if (!node_state_allows_round())
      set_timer(now + job_state_poll_interval, now);
    else
      slot_->launch(generation_, schedule_->begin(), std::move(events.stop));
  }

  bool is_suspended() const {
    const auto feature = slot_->spec().integration;
    return feature && with_.host.is_suspended(*feature);
  }

  bool node_state_allows_round() const {
    switch (slot_->spec().state) {
    case api::runs_while::serving:
      return with_.node.state() == api::node_state::serving;
    case api::runs_while::open:
      return !api::is_closed(with_.node);
    case api::runs_while::running:
      break;
    }
    return true;
  }

  void set_timer(steady_time at, steady_time now) {
    if (timer_ && *timer_ <= at)
      return;
    timer_ = at;
    delayed_send(this, at - now, caf::tick_atom::value);
  }

  const job_dependencies with_;
  const std::shared_ptr<job_slot> slot_;
  const std::uint64_t generation_;
  const caf::actor_addr parent_;
  api::row_subscriber_ptr subscriber_; ///< null if the job watches no table
  std::vector<api::row_selector> selectors_;
  std::optional<jobs::schedule> schedule_;
  std::optional<steady_time> timer_; ///< the earliest tick that is pending
};

class job_supervisor final : public caf::event_based_actor {
public:
  job_supervisor(caf::actor_config& config, job_dependencies with,
                 job_registry* registry)
      : caf::event_based_actor(config), with_(with), registry_(registry) {}

  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg& m) { on_child_down(m); });
    // A job that is added from now on notifies this actor. Without this, one
    // could slip in before the node's supervisor has stored the handle.
    registry_->supervisor.store(caf::actor{this});
    start_children();
    return {[this](caf::update_atom) { start_children(); }};
  }

  void on_exit() override {
    registry_->supervisor.store({});
    children_.clear();
  }

private:
  struct child {
    caf::actor running;
    backoff delay;
    steady_time not_before{};
  };

  void start_children() {
    const auto now = with_.node.time().steady();
    std::erase_if(children_,
                  [](const auto& each) { return each.first->is_stopped(); });
    for (const auto& slot : registry_->slots()) {
      auto& c = children_[slot];
      if (c.running || now < c.not_before)
        continue;
      c.running = system().spawn<job_actor>(with_, slot,
                                            slot->next_generation(), address());
      c.delay.started(now);
      monitor(c.running);
      slot->set_actor(c.running);
    }
  }

  void on_child_down(const caf::down_msg& m) {
    const auto found = std::ranges::find_if(children_, [&](const auto& each) {
      return each.second.running && each.second.running.address() == m.source;
    });
    if (found == children_.end())
      return;
    auto& [slot, c] = *found;
    if (slot->is_stopped()) {
      children_.erase(found);
      return;
    }
    const auto now = with_.node.time().steady();
    const auto wait = c.delay.died(now);
    actor_restarts::add("job");
    c.running = nullptr;
    c.not_before = now + wait;
    spdlog::error("job {} stopped ({}); restarting it in {} ms",
                  slot->spec().name, exit_text(m.reason), wait.count());
    delayed_send(this, wait, caf::update_atom::value);
  }

  const job_dependencies with_;
  job_registry* const registry_;
  std::map<std::shared_ptr<job_slot>, child> children_;
};

} // namespace

caf::actor spawn_job_supervisor(api::node& node, api::row_watches& watches,
                                job_registry& registry) {
  return node.system().spawn<job_supervisor>(
      job_dependencies{node, watches, registry}, &registry);
}

} // namespace muster::runtime
