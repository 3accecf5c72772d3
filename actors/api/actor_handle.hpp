#pragma once

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "actors/api/caf_declarations.hpp"
#include "actors/core/base/result.hpp"

/// Handles of actors that need no CAF header. They have the members that CAF's
/// templates use, so `request`, `send`, `monitor` and `actor_cast` accept them.
namespace muster::api {

/// Interface signatures: CAF's `replies_to<M>::with<R>` and `reacts_to<M>`.
template <class Message, class Response>
using replies_to = caf::typed_mpi<caf::detail::type_list<Message>,
                                  caf::output_tuple<Response>>;
template <class Message>
using reacts_to = replies_to<Message, void>;

/// A counted reference to an actor, or null. Copies may be used on any thread.
class actor_reference {
public:
  static constexpr bool has_weak_ptr_semantics = false;

  actor_reference() = default;
  actor_reference(const actor_reference& other) noexcept
      : actor_reference(other.block_) {}
  actor_reference(actor_reference&& other) noexcept : block_(other.release()) {}
  actor_reference& operator=(actor_reference other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~actor_reference() {
    if (block_ != nullptr)
      drop(block_);
  }

  explicit operator bool() const noexcept { return block_ != nullptr; }
  /// These two require a handle that is not null.
  caf::abstract_actor& operator*() const noexcept;
  caf::abstract_actor* operator->() const noexcept;
  caf::actor_addr address() const noexcept;

  bool operator==(const actor_reference&) const = default;
  bool operator==(const caf::actor_addr& other) const noexcept;

protected:
  template <class, class, int>
  friend class caf::actor_cast_access;

  explicit actor_reference(caf::actor_control_block* block,
                           bool adds_reference = true) noexcept;
  caf::actor_control_block* get() const noexcept { return block_; }
  caf::actor_control_block* release() noexcept {
    return std::exchange(block_, nullptr);
  }

private:
  static void drop(caf::actor_control_block* block) noexcept;

  caf::actor_control_block* block_ = nullptr;
};

/// An actor that accepts any message. Converts to and from `caf::actor`.
class any_actor : public actor_reference {
public:
  using signatures = caf::none_t;

  any_actor() = default;
  any_actor(std::nullptr_t) {}
  any_actor(const caf::actor& actor);
  operator caf::actor() const;
};

/// An actor with an interface. Made from any `caf::typed_actor` that has at
/// least these signatures.
template <class... Rows>
class actor_handle : public actor_reference {
public:
  using signatures = caf::detail::type_list<Rows...>;

  // For the actor's implementation, as in `caf::typed_actor`.
  template <class... More>
  using extend = caf::typed_actor<Rows..., More...>;
  using behavior_type = caf::typed_behavior<Rows...>;
  using pointer = caf::typed_event_based_actor<Rows...>*;
  template <class State>
  using stateful_pointer =
      caf::stateful_actor<State, caf::typed_event_based_actor<Rows...>>*;

  actor_handle() = default;
  actor_handle(std::nullptr_t) {}
  template <class... Implemented>
  actor_handle(const caf::typed_actor<Implemented...>& actor)
      : actor_reference(actor ? actor->ctrl() : nullptr) {
    static_assert((is_one_of<Rows, Implemented...> && ...),
                  "the actor does not implement this interface");
  }

private:
  template <class, class, int>
  friend class caf::actor_cast_access;

  template <class Row, class... All>
  static constexpr bool is_one_of = (std::is_same_v<Row, All> || ...);

  actor_handle(caf::actor_control_block* block, bool adds_reference = true)
      : actor_reference(block, adds_reference) {}
};

/// `type` is the response to `Message`, or void if it has none. It is missing
/// if the interface has no such signature.
template <class Signatures, class Message>
struct response_in {};
template <class Message, class Response, class... Rest>
struct response_in<
    caf::detail::type_list<replies_to<Message, Response>, Rest...>, Message> {
  using type = Response;
};
template <class Message, class Other, class... Rest>
struct response_in<caf::detail::type_list<Other, Rest...>, Message>
    : response_in<caf::detail::type_list<Rest...>, Message> {};

template <class Handle, class Message>
using response_to =
    typename response_in<typename Handle::signatures, Message>::type;

// For protocols/base/async/ask.hpp. Both are defined in message_code.hpp. If
// the linker misses one for a new type, add that type to message_code.cpp.

/// Moves `message` to the mailbox of `target`. The response goes to `sender`
/// with the ID `request`. With a null sender and the ID 0, it is dropped.
template <class Message>
void enqueue_message(caf::abstract_actor& target, const any_actor& sender,
                     std::uint64_t request, Message& message);

/// Moves the value or the error out of a response.
template <class Response>
result<Response> take_response(caf::mailbox_element& element);

} // namespace muster::api

/// Lets CAF send a type that cannot be serialized, within this process.
#define MUSTER_LOCAL_MESSAGE(name)                                             \
  template <>                                                                  \
  struct caf::allowed_unsafe_message_type<::muster::name> : std::true_type {};
