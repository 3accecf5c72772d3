#pragma once

#include <cstdint>

#include <caf/allowed_unsafe_message_type.hpp>

/// The messages that the actor of a registered service sends to itself.
namespace muster::runtime {

/// Publishes one view for all changes since the last one.
struct flush_view {};
/// A deadline may have passed. Only the newest generation counts.
struct service_tick {
  std::uint32_t generation = 0;
};
/// Starts a push, at the end of the merge window.
struct push_view {};
/// Notifies the next slice of watchers.
struct push_more {};
/// Retries reading the stored data.
struct reload_stored {};
/// Ends a retired actor, which nobody can find anymore.
struct retired_long_enough {};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::flush_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::service_tick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::push_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::push_more)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::reload_stored)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::retired_long_enough)
