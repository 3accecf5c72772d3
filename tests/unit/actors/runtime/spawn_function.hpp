#pragma once

#include <caf/all.hpp>
#include <type_traits>

// CAF dereferences a null pointer to the arguments of an actor's function if
// there are none, and libstdc++ aborts on that in unoptimized code. These
// functions therefore pass the actor's function itself as an argument.
namespace muster::test {

template <caf::spawn_options Options = caf::no_spawn_options, class Function>
caf::actor spawn_function(caf::actor_system& system, Function function) {
  return system.spawn<Options>(
      [](caf::event_based_actor* self, Function run) {
        if constexpr (std::is_invocable_v<Function&>)
          return run();
        else
          return run(self);
      },
      std::move(function));
}

/// For typed and stateful actors.
template <class Behavior, class Actor>
auto spawn_function(caf::actor_system& system, Behavior (*function)(Actor*)) {
  return system.spawn(
      [](Actor* self, Behavior (*run)(Actor*)) { return run(self); }, function);
}

} // namespace muster::test
