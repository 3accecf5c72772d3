// Who owns a config, and what released versions have stored about that.
#include "actors/core/model/config/ownership.hpp"

#include <doctest/doctest.h>

#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;
using model::owner_kind;

TEST_CASE_FIXTURE(test::model_fixture, "only its owner writes a namespace") {
  for (const auto kind : {owner_kind::bridge, owner_kind::datacenter})
    for (const auto* name : {"old", "the-bridge", "dc.2"}) {
      model::set_owner_of_space(
          state, "public", {.kind = kind, .name = name, .space = "public"});
      const auto owner = model::owner_of_space(state, "public");
      CHECK((owner.kind == kind && owner.name == name));
      CHECK(apply(publish("text")).result.code != errc::ok);
    }
  model::set_owner_of_space(state, "public", {});
  CHECK(apply(publish("text")).result.code == errc::ok);
}

TEST_CASE_FIXTURE(test::model_fixture, "a description gives no owner") {
  auto command = publish("text");
  command.mutable_config_publish()->set_description(
      model::kubernetes_manager.description);
  REQUIRE(apply(command).result.code == errc::ok);
  CHECK(apply(publish("other text")).result.code == errc::ok);
}
