#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "actors/api/caf_declarations.hpp"

/// Lets a thread run the actors that it wakes. Handing a short job to another
/// thread, and its result back, costs more than the job itself.
namespace muster::api {

/// Collects the actors that one thread wakes, if they allow it (see
/// `scheduling::add_trait`). A busy or blocked thread delays them only briefly;
/// see `other_work`.
///
/// Call the members on that thread. Destroy the runner before the actor system.
class actor_runner {
public:
  virtual ~actor_runner() = default;

  /// Starts and stops collecting. A thread collects for one runner at a time.
  virtual void enter() = 0;
  virtual void leave() = 0;

  /// Runs the collected actors and those that they wake. After a few
  /// milliseconds, it leaves the rest to the scheduler.
  virtual void run() = 0;
};

/// What else a runner's thread does between collecting actors and running them.
enum class other_work : std::uint8_t {
  /// It may take long. A timer then lets the scheduler take the actors over.
  unbounded,
  brief,
};

/// A scheduler that supports runners also implements this.
class runner_source {
public:
  virtual ~runner_source() = default;
  virtual std::unique_ptr<actor_runner>
  make_runner(other_work between, std::function<void()> on_work) = 0;
};

/// `on_work` is called on the runner's thread when `run` becomes necessary. It
/// must not call `run` itself. With CAF's own schedulers, the runner does
/// nothing.
std::unique_ptr<actor_runner> make_runner(caf::actor_system& system,
                                          other_work between,
                                          std::function<void()> on_work = {});

/// Calls `send`, and then runs the actors that it woke.
template <class Send>
void send_and_run(actor_runner& runner, const Send& send) {
  struct scope {
    actor_runner& entered;
    ~scope() { entered.leave(); }
  };
  runner.enter();
  const scope collecting{runner};
  send();
  runner.run();
}

} // namespace muster::api
