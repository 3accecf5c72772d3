#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <unordered_set>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/core/cluster/replica_lifecycle.hpp"
#include "actors/runtime/node/supervisor.hpp"

/// Internals of the node's actor supervisor. Other code uses supervisor.hpp.
namespace muster::runtime {

/// Internal message: start child number `index` now.
struct start_child {
  std::size_t index = 0;
};
/// Internal message: try to start the waiting children.
struct start_waiting {};
/// Internal message: a timer of the replica life cycle is due.
struct poll_replicas {
  steady_time due;
};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::start_child)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::start_waiting)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::poll_replicas)

namespace muster::runtime {

/// Restarts children that terminate and executes the orders of the replica life
/// cycle. Everything runs on the actor's thread.
class supervisor_state {
public:
  static inline const char* name = "supervisor";

  explicit supervisor_state(caf::event_based_actor* self) : self_(self) {}

  void start(supervisor_parts deps);
  void start_child_now(std::size_t index);
  void start_all_waiting();
  void on_down(const caf::down_msg& m);
  void adopt(const adopt_connection& m);
  void on_stores_stopped();
  void on_stores_recovered();
  void stop();

  /// Passes an event to the replica life cycle and executes its orders.
  template <class F>
  void submit(F&& something) {
    something(*lifecycle_, parts_->context.time.steady());
    carry_out();
  }
  void on_due(const poll_replicas& m);

private:
  struct child {
    const char* what = "";
    /// Spawns the child and stores its handle. Null if a dependency is missing.
    std::function<caf::actor()> spawn;
    /// Clears the stored handle.
    std::function<void()> forget;
    backoff delay;
    caf::actor running;
    bool waits = false;
  };

  /// Adds a child whose handle is stored in `cell` while it runs.
  template <class Handle, class Spawn>
  void add(const char* subject, api::handle_cell<Handle>& cell, Spawn spawn);
  void add_cluster();
  void add_jobs();
  void add_proxies();
  void add_worker(std::size_t index);

  // supervisor_replicas.cpp
  void update_replica_needs();
  bool replica_ended(const caf::down_msg& m);
  void carry_out();
  void execute_order(const cluster::replica_order& o);
  void start_replica(partition_id p);
  void hide_tables(const cluster::replica_order& o);
  void show_tables(const cluster::replica_order& o);
  template <class Answer, class Handle, class Message, class Take>
  void ask(const cluster::replica_order& o, const Handle& to, Message m,
           Take take);
  template <class Handle, class Message>
  void ask(const cluster::replica_order& o, const Handle& to, Message m);
  void note_figures();
  void wait_for_due();

  caf::event_based_actor* self_;
  std::optional<supervisor_parts> parts_;
  std::vector<child> children_;
  std::optional<cluster::replica_lifecycle> lifecycle_;
  std::vector<caf::actor> replicas_; ///< by partition; null: none runs
  std::optional<steady_time> due_;   ///< a timer message is pending
  std::unordered_set<caf::actor_addr> connections_;
};

} // namespace muster::runtime
