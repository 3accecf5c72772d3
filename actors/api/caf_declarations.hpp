#pragma once

/// The names of CAF 0.17 that the interfaces mention. They are declared here so
/// that front ends compile without CAF's headers. A unit that includes both
/// fails to compile if they ever differ.
namespace caf {

class abstract_actor;
class actor;
class actor_addr;
class actor_control_block;
class actor_system;
class mailbox_element;
struct none_t;

template <class, class, int>
class actor_cast_access;
template <class>
struct allowed_unsafe_message_type;
template <class...>
class mailbox_element_vals;
template <class...>
struct output_tuple;
template <class, class>
class stateful_actor;
template <class...>
class typed_actor;
template <class...>
class typed_behavior;
template <class...>
class typed_event_based_actor;
template <class, class>
struct typed_mpi;

namespace detail {
template <class...>
class tuple_vals;
template <class...>
struct type_list;
} // namespace detail

} // namespace caf

namespace muster::api {

/// A type that CAF sends only within this process.
template <class Value>
concept local_message = caf::allowed_unsafe_message_type<Value>::value;

} // namespace muster::api

// These are defined in local_message.hpp. A unit that sends a local message
// without that file fails to compile, instead of using CAF's classes.
template <muster::api::local_message Value>
class caf::detail::tuple_vals<Value>;
template <muster::api::local_message Value>
class caf::mailbox_element_vals<Value>;
