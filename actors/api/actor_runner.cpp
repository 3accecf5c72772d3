#include "actors/api/actor_runner.hpp"

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

namespace muster::api {

namespace {

class idle_runner final : public actor_runner {
public:
  void enter() override {}
  void leave() override {}
  void run() override {}
};

} // namespace

std::unique_ptr<actor_runner> make_runner(caf::actor_system& system,
                                          other_work between,
                                          std::function<void()> on_work) {
  if (auto* source = dynamic_cast<runner_source*>(&system.scheduler()))
    return source->make_runner(between, std::move(on_work));
  return std::make_unique<idle_runner>();
}

} // namespace muster::api
