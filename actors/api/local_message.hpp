#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <typeinfo>
#include <utility>

#include <caf/detail/message_data.hpp>
#include <caf/detail/tuple_vals.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "actors/api/caf_declarations.hpp"

/// Storage for messages that never leave the process. CAF's own classes add
/// dozens of functions to each message type, to serialize and print tuples of
/// any length. These specializations share all that does not depend on the
/// type, which saves a sixth of the time to compile an actor.
namespace muster::api {

/// CAF's view of a tuple, for one value that the derived class holds.
template <class Base>
class single_value_tuple : public Base {
public:
  single_value_tuple(const single_value_tuple&) = delete;
  single_value_tuple& operator=(const single_value_tuple&) = delete;

  std::size_t size() const noexcept final;
  std::uint32_t type_token() const noexcept final;
  caf::rtti_pair type(std::size_t) const noexcept final;
  const void* get(std::size_t) const noexcept final;
  void* get_mutable(std::size_t) final;
  /// The name of the type.
  std::string stringify(std::size_t) const final;
  caf::type_erased_value_ptr copy(std::size_t) const final;
  /// Both fail.
  caf::error load(std::size_t, caf::deserializer&) final;
  caf::error save(std::size_t, caf::serializer&) const final;

  using Base::copy;
  using Base::load;
  using Base::save;

protected:
  single_value_tuple(void* value, const std::type_info& type) noexcept
      : value_(value), type_(type) {}

private:
  virtual caf::message copy_to_message() const = 0;

  void* value_;
  const std::type_info& type_;
};

extern template class single_value_tuple<caf::type_erased_tuple>;
extern template class single_value_tuple<caf::detail::message_data>;

/// The content of a `caf::message`.
class local_message_data
    : public single_value_tuple<caf::detail::message_data> {
public:
  /// Takes over the first reference to `data`.
  static caf::message adopt(caf::detail::message_data* data) noexcept;

protected:
  using single_value_tuple::single_value_tuple;

private:
  caf::message copy_to_message() const final;
};

/// A message in a mailbox, in one allocation with its envelope.
class local_mailbox_element
    : public caf::mailbox_element,
      public single_value_tuple<caf::type_erased_tuple> {
public:
  caf::type_erased_tuple& content() final;
  const caf::type_erased_tuple& content() const final;

protected:
  local_mailbox_element(caf::strong_actor_ptr&& from, caf::message_id id,
                        forwarding_stack&& route, void* value,
                        const std::type_info& type);

private:
  caf::message copy_to_message() const final;
};

} // namespace muster::api

template <muster::api::local_message Value>
class caf::detail::tuple_vals<Value> final
    : public muster::api::local_message_data {
public:
  static_assert(caf::type_nr<Value>::value == 0,
                "CAF's own types are not local");

  explicit tuple_vals(Value&& value)
      : local_message_data(&stored_, typeid(Value)), stored_(std::move(value)) {
  }
  explicit tuple_vals(const Value& value)
      : local_message_data(&stored_, typeid(Value)), stored_(value) {}

  message_data* copy() const override { return new tuple_vals(stored_); }
  using local_message_data::copy;

private:
  Value stored_;
};

template <muster::api::local_message Value>
class caf::mailbox_element_vals<Value> final
    : public muster::api::local_mailbox_element {
public:
  template <class Source>
  mailbox_element_vals(strong_actor_ptr&& from, message_id id,
                       forwarding_stack&& route, Source&& value)
      : local_mailbox_element(std::move(from), id, std::move(route), &stored_,
                              typeid(Value)),
        stored_(std::forward<Source>(value)) {}

  message move_content_to_message() override {
    return muster::api::local_message_data::adopt(
        new detail::tuple_vals<Value>(std::move(stored_)));
  }

  message copy_content_to_message() const override {
    return muster::api::local_message_data::adopt(
        new detail::tuple_vals<Value>(stored_));
  }

private:
  Value stored_;
};
