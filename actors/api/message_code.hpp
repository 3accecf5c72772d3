#pragma once

#include <caf/detail/tuple_vals.hpp>
#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/mailbox_element.hpp>

/// CAF generates five classes with virtual functions for each message type, in
/// every unit that sends it. For the types that many units send, actors.hpp
/// declares them `extern` and message_code.cpp compiles them once.
/// CAF's unused `dispose` does not compile, so it is declared as specialized.
#define MUSTER_MESSAGE_CODE(prefix, type)                                      \
  template <>                                                                  \
  void caf::mailbox_element_vals<type>::dispose() noexcept;                    \
  prefix class caf::detail::type_erased_value_impl<type>;                      \
  prefix class caf::detail::tuple_vals_impl<caf::detail::message_data, type>;  \
  prefix class caf::detail::tuple_vals_impl<caf::type_erased_tuple, type>;     \
  prefix class caf::detail::tuple_vals<type>;                                  \
  prefix class caf::mailbox_element_vals<type>

#define MUSTER_COMMON_MESSAGES(prefix)                                         \
  MUSTER_MESSAGE_CODE(prefix, caf::error);                                     \
  MUSTER_MESSAGE_CODE(prefix, muster::api::done);                              \
  MUSTER_MESSAGE_CODE(prefix, muster::api::list_services);                     \
  MUSTER_MESSAGE_CODE(prefix, muster::api::open_config_group);                 \
  MUSTER_MESSAGE_CODE(prefix, muster::api::open_service);                      \
  MUSTER_MESSAGE_CODE(prefix, muster::api::propose);                           \
  MUSTER_MESSAGE_CODE(prefix, muster::api::query);                             \
  MUSTER_MESSAGE_CODE(prefix, muster::api::read_barrier);                      \
  MUSTER_MESSAGE_CODE(prefix, muster::model::outcome)
