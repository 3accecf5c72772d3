#include "actors/api/local_message.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <typeinfo>
#include <utility>

#include <caf/detail/pretty_type_name.hpp>
#include <caf/error.hpp>
#include <caf/sec.hpp>
#include <caf/type_erased_value.hpp>
#include <caf/type_nr.hpp>

namespace muster::api {

namespace {

/// A copy of a single value, as CAF wants it when it detaches a shared message.
class copied_value final : public caf::type_erased_value {
public:
  explicit copied_value(caf::message holder) : holder_(std::move(holder)) {}

  void* get_mutable() override { return holder_.get_mutable(0); }
  const void* get() const override { return holder_.at(0); }
  caf::rtti_pair type() const override { return holder_.content().type(0); }

  std::string stringify() const override {
    return holder_.content().stringify(0);
  }

  caf::error load(caf::deserializer& source) override {
    return holder_.content().load(0, source);
  }

  caf::error save(caf::serializer& sink) const override {
    return holder_.content().save(0, sink);
  }

  caf::type_erased_value_ptr copy() const override {
    return holder_.content().copy(0);
  }

private:
  caf::message holder_;
};

} // namespace

template <class Base>
std::size_t single_value_tuple<Base>::size() const noexcept {
  return 1;
}

template <class Base>
std::uint32_t single_value_tuple<Base>::type_token() const noexcept {
  // All types that CAF does not know have the same token.
  return caf::make_type_token<copied_value>();
}

template <class Base>
caf::rtti_pair single_value_tuple<Base>::type(std::size_t) const noexcept {
  return {0, &type_};
}

template <class Base>
const void* single_value_tuple<Base>::get(std::size_t) const noexcept {
  return value_;
}

template <class Base>
void* single_value_tuple<Base>::get_mutable(std::size_t) {
  return value_;
}

template <class Base>
std::string single_value_tuple<Base>::stringify(std::size_t) const {
  return caf::detail::pretty_type_name(type_);
}

template <class Base>
caf::type_erased_value_ptr single_value_tuple<Base>::copy(std::size_t) const {
  return std::make_unique<copied_value>(copy_to_message());
}

template <class Base>
caf::error single_value_tuple<Base>::load(std::size_t, caf::deserializer&) {
  return caf::sec::unknown_type;
}

template <class Base>
caf::error single_value_tuple<Base>::save(std::size_t, caf::serializer&) const {
  return caf::sec::unknown_type;
}

template class single_value_tuple<caf::type_erased_tuple>;
template class single_value_tuple<caf::detail::message_data>;

caf::message
local_message_data::adopt(caf::detail::message_data* data) noexcept {
  return caf::message{cow_ptr{data, false}};
}

caf::message local_message_data::copy_to_message() const {
  return adopt(copy());
}

local_mailbox_element::local_mailbox_element(caf::strong_actor_ptr&& from,
                                             caf::message_id id,
                                             forwarding_stack&& route,
                                             void* value,
                                             const std::type_info& type)
    : mailbox_element(std::move(from), id, std::move(route)),
      single_value_tuple(value, type) {}

caf::type_erased_tuple& local_mailbox_element::content() {
  return *this;
}

const caf::type_erased_tuple& local_mailbox_element::content() const {
  return *this;
}

caf::message local_mailbox_element::copy_to_message() const {
  return copy_content_to_message();
}

} // namespace muster::api
