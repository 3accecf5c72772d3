#pragma once

#include <caf/behavior.hpp>
#include <caf/detail/behavior_impl.hpp>
#include <caf/make_counted.hpp>

namespace muster::runtime {

/// Lets all actors with one type of state share their message handlers, which
/// CAF would otherwise allocate for each of them, at 40 bytes per handler.
template <class State>
class shared_behavior final : public caf::detail::behavior_impl {
public:
  /// `make_handlers` is called once. Its handlers must capture nothing, and
  /// must call `current` before they run any other actor.
  template <class Typed>
  static Typed of(State& state, Typed (*make_handlers)()) {
    // It is never destroyed, because actors can outlive static objects.
    static auto* const handlers = new Typed(make_handlers());
    const pointer made = caf::make_counted<shared_behavior>(
        state, *handlers->unbox().as_behavior_impl());
    return {typename Typed::unsafe_init{}, caf::behavior(made)};
  }

  /// The state of the actor whose handler has just been entered.
  static State& current() noexcept { return *current_; }

  shared_behavior(State& state, behavior_impl& handlers)
      : state_(state), handlers_(handlers) {}

  using behavior_impl::invoke;
  caf::match_case::result invoke(caf::detail::invoke_result_visitor& visitor,
                                 caf::type_erased_tuple& message) override {
    current_ = &state_;
    return handlers_.invoke(visitor, message);
  }

private:
  static inline thread_local State* current_ = nullptr;

  State& state_;
  behavior_impl& handlers_;
};

} // namespace muster::runtime
