#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/core/base/on_demand.hpp"
#include "actors/core/naming/change_rules.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/base/monitors.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/naming/connection_ids.hpp"
#include "actors/runtime/naming/deferred_response.hpp"
#include "actors/runtime/naming/distro.hpp"
#include "actors/runtime/naming/service.hpp"
#include "actors/runtime/naming/service_steps.hpp"
#include "actors/runtime/naming/service_watchers.hpp"
#include "actors/support/trace/commands.hpp"

/// The actor that manages one registered service: its instances, heartbeats and
/// subscribers. Other code uses `spawn_service`.
namespace muster::runtime {

using service_impl = api::service_actor::extend<
    caf::replies_to<distro_orders>::with<api::done>, caf::reacts_to<flush_view>,
    caf::reacts_to<service_tick>, caf::reacts_to<push_view>,
    caf::reacts_to<push_more>, caf::reacts_to<reload_stored>,
    caf::reacts_to<retired_long_enough>, caf::reacts_to<catalog_changed>>;

class service {
public:
  static constexpr const char* actor_name = "service";

  service(service_impl::pointer self, service_dependencies deps);
  ~service();

  template <class Answer, class M>
  caf::result<Answer> accept(const M& m) {
    // Without other messages to merge, the view need not wait for its turn.
    const bool flushes = !flush_sent_ && self_->mailbox().empty();
    flush_sent_ = flush_sent_ || flushes;
    take<Answer>(m, reply{self_});
    if (flushes && core_.dirty() && loaded_)
      flush();
    else if (flushes)
      flush_sent_ = false;
    return caf::delegated<Answer>{};
  }

  void on_event(const model::event& e);
  void on_catalog(const catalog_changed& m);
  void on_down(const caf::down_msg& m);
  void flush();
  void tick(const service_tick& m);
  void arm_push();
  void push();
  void push_more_now();
  void load();
  void reload() {
    loading_ = false;
    load();
  }
  std::size_t watchers() const { return watchers_.size(); }
  void quit() { self_->quit(); }

private:
  struct shown_later {
    model::outcome outcome;
    reply to;
  };
  /// Most services never have anything that is stored or has to wait.
  struct durable_part {
    /// The state worker. If it has ended, some of its events may be missing.
    caf::actor_addr read_from;
    std::shared_ptr<const catalog::service> in_catalog;
    backoff reload_delay;
    std::vector<shown_later> unshown;
    std::vector<std::function<void()>> waiting;
    std::vector<deferred_ptr> until_shown;
    /// Changes in progress: those that may fix the kind, of `tidy`, and others.
    std::size_t fixing = 0;
    std::size_t tidying = 0;
    std::size_t others = 0;
  };
  /// The last sampled request behind the next view, the next push, and what
  /// other nodes get next.
  struct trace_causes {
    trace_context view, push, own;
  };

  /// Whether the node that forwarded a change has stopped waiting, and made it
  /// itself. The client may have undone it since.
  template <class M>
  bool is_abandoned(const M& request) const {
    if constexpr (requires { request.here; })
      return request.here && request.meta.deadline != steady_time{}
             && parts_.node.time.steady() >= request.meta.deadline;
    else
      return false;
  }

  /// Handles or queues a request, unless a successor has replaced this actor.
  template <class Answer, class M>
  void take(const M& m, reply to) {
    if (is_abandoned(m))
      to.fail({errc::unavailable, "the responsible node has stalled"});
    else if (retired_)
      pass_on<Answer>(m, share(std::move(to)));
    else if (!must_wait(m))
      handle_traced(m, std::move(to));
    else
      durable_.edit().waiting.push_back([this, m, owed = share(std::move(to))] {
        take<Answer>(m, std::move(*owed));
      });
  }

  template <class M>
  void handle_traced(const M& m, reply to) {
    trace::span traced;
    if constexpr (std::is_same_v<M, distro_orders>)
      traced = {m.trace, "distro apply"};
    else if constexpr (requires { m.here; })
      traced = {m.meta.trace, "update instances"};
    handle(m, std::move(to));
    if (traced && core_.dirty())
      causes_.edit().view = traced.context();
    // A trace that came from other nodes would go round among them.
    if (traced && core_.dirty() && !std::is_same_v<M, distro_orders>)
      causes_.edit().own = traced.context();
  }
  void handle(const api::publish_instances& m, reply to);
  void handle(const api::retract_instances& m, reply to);
  void handle(const api::beat_instance& m, reply to);
  void handle(const api::change_service& m, reply to);
  void handle(const distro_orders& m, reply to);
  void handle(const api::watch_service& m, reply to);
  void handle(const api::unwatch_service& m, reply to);

  /// All requests wait while the service loads or retires. A registration also
  /// waits for changes that may set the other kind (ephemeral or persistent).
  template <class M>
  bool must_wait(const M&) const {
    constexpr bool registers = std::is_same_v<M, api::publish_instances>
                               || std::is_same_v<M, api::beat_instance>;
    const bool changing = durable_->fixing > 0 || !durable_->unshown.empty();
    return !loaded_ || asked_to_retire_
           || (registers && changing && !core_.kind_fixed());
  }

  template <class Answer, class M>
  void pass_on(const M& m, owed_reply to);

  /// The responsible node, unless it is this one.
  template <class M>
  std::optional<node_id> elsewhere(const M& m) const;
  template <class Answer, class M>
  void call(node_id node, M m, distro::client_call call, reply to);
  void notify_other_nodes();

  /// Responds with the next view, or immediately if none is due.
  template <class T>
  void respond_when_visible(reply to, T value, bool awaits_catalog = true) {
    deferred_response owed{std::move(to), std::move(value), awaits_catalog};
    if (core_.dirty())
      deferred_responses_.push_back(std::move(owed));
    else
      deliver_when_visible(parts_.node, core_.key(), std::move(owed));
    changed();
  }

  void changed();
  void schedule();
  void stored(const api::service_state& state);
  bool follows_events() const;
  void load_failed(const error& e);
  /// With `next`, that is proposed afterwards, and its outcome is the response.
  void propose(naming::command_ptr command, std::size_t& in_progress, reply to,
               naming::command_ptr next = {});
  void proposed(const model::outcome& outcome, reply& to);
  void run_waiting();
  void report_presence();
  void await_clients();
  void tidy(steady_time now);
  void ask_to_retire();
  void retire();
  const naming_settings& rules() const { return parts_.node.naming; }
  /// Null on a standalone node.
  distro_share* sharing() const { return parts_.node.distro; }
  void follow_own_catalog();
  steady_time now() const { return parts_.node.serving.now(); }

  service_impl::pointer self_;
  service_dependencies parts_;
  naming::service_core core_;
  monitors monitored_;
  connection_ids owners_; ///< each is monitored
  service_watchers watchers_;
  on_demand<trace_causes> causes_;
  on_demand<durable_part> durable_;
  /// Sent once the next view is published.
  std::vector<deferred_response> deferred_responses_;
  std::uint64_t notified_round_ = 0; ///< see `notify_catalog`

  /// What is stored: read as a whole at `read_index_`, followed by events up to
  /// `loaded_index_`, and to be read again if `required_index_` is later.
  log_index read_index_;
  log_index loaded_index_;
  log_index required_index_;

  steady_time tick_at_ = steady_time::max();
  std::uint32_t tick_generation_ = 0;
  /// The presence of hosts, as last reported to the parent.
  std::optional<bool> present_;
  /// Started before the node served, with the previous process's clients.
  bool early_;
  bool flush_sent_ = false;
  bool push_armed_ = false;
  bool loaded_ = false;
  bool loading_ = false;
  bool asked_to_retire_ = false;
  bool retired_ = false;
};

} // namespace muster::runtime
