// The storage of local messages behaves as CAF's own.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/behavior.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_message.hpp>
#include <doctest/doctest.h>

#include "actors/api/local_message.hpp"

namespace muster::test {

struct parcel {
  std::string text;
  std::shared_ptr<int> content = std::make_shared<int>();
};
struct other_parcel {};

} // namespace muster::test

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::test::parcel)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::test::other_parcel)

namespace muster::test {

TEST_CASE("local message: only the handler of its type matches") {
  auto message = caf::make_message(parcel{"sent"});
  std::string received;
  caf::behavior handlers{[&](other_parcel) { received = "wrong type"; },
                         [&](const parcel& m) { received = m.text; }};
  handlers(message);
  CHECK(received == "sent");
  CHECK(message.size() == 1);
  CHECK(caf::to_string(message) == "(muster.test.parcel)");
}

TEST_CASE("local message: a change does not reach those who share it") {
  const auto original = caf::make_message(parcel{"sent"});
  auto changed = original;
  SUBCASE("shared") {}
  SUBCASE("copied value by value") {
    changed = caf::message::copy(original.content());
  }
  CHECK(changed.get_as<parcel>(0).text == "sent");
  changed.get_mutable_as<parcel>(0).text = "changed";
  CHECK(changed.get_as<parcel>(0).text == "changed");
  CHECK(original.get_as<parcel>(0).text == "sent");
}

TEST_CASE("local message: a mailbox element copies, moves and frees it") {
  parcel sent{"sent"};
  const std::weak_ptr<int> content = sent.content;
  auto element = caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                           std::move(sent));
  REQUIRE(element->content().match_elements<parcel>());
  CHECK(content.use_count() == 1);
  auto copied = element->copy_content_to_message();
  CHECK(content.use_count() == 2);
  auto moved = element->move_content_to_message();
  CHECK(content.use_count() == 2);
  element.reset();
  CHECK(copied.get_as<parcel>(0).text == "sent");
  CHECK(moved.get_as<parcel>(0).text == "sent");
  copied.reset();
  moved.reset();
  CHECK(content.expired());
}

TEST_CASE("local message: serializing it fails") {
  std::vector<char> bytes;
  caf::binary_serializer sink(nullptr, bytes);
  CHECK(caf::make_message(parcel{}).content().save(sink) != caf::none);
}

} // namespace muster::test
