#pragma once

#include <cstdint>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/detail/tuple_vals.hpp>
#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/errors.hpp"
#include "actors/api/local_message.hpp"

// The part of the interfaces that needs CAF. Code that implements an actor or
// calls CAF with a handle includes this file. Front ends do not.

/// CAF generates five classes with virtual functions for each message type that
/// is not local, in every unit that sends it. Those of errors are declared
/// `extern` here, and message_code.cpp compiles them once.
/// CAF's unused `dispose` does not compile, so it is declared as specialized.
#define MUSTER_MESSAGE_CODE(prefix, type)                                      \
  template <>                                                                  \
  void caf::mailbox_element_vals<type>::dispose() noexcept;                    \
  prefix class caf::detail::type_erased_value_impl<type>;                      \
  prefix class caf::detail::tuple_vals_impl<caf::detail::message_data, type>;  \
  prefix class caf::detail::tuple_vals_impl<caf::type_erased_tuple, type>;     \
  prefix class caf::detail::tuple_vals<type>;                                  \
  prefix class caf::mailbox_element_vals<type>

MUSTER_MESSAGE_CODE(extern template, caf::error);

namespace muster::api {

template <class Message>
void enqueue_message(caf::abstract_actor& target, const any_actor& sender,
                     std::uint64_t request, Message& message) {
  target.eq_impl(caf::make_message_id(request),
                 caf::actor_cast<caf::strong_actor_ptr>(sender), nullptr,
                 std::move(message));
}

template <class Response>
result<Response> take_response(caf::mailbox_element& element) {
  auto& content = element.content();
  if (content.match_elements<Response>()) {
    // Only an unshared message may be moved from.
    if (content.shared())
      return content.get_as<Response>(0);
    return std::move(content.get_mutable_as<Response>(0));
  }
  if (content.match_elements<caf::error>())
    return std::unexpected(from_caf(content.get_as<caf::error>(0)));
  return fail(errc::internal, "internal error: unexpected response type");
}

} // namespace muster::api
