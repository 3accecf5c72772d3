#include <chrono>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/model/command_set.hpp"
#include "actors/core/naming/change_rules.hpp"
#include "actors/core/naming/service_core.hpp"

using namespace muster;
using namespace muster::naming;

namespace {

struct drained_service {
  static constexpr steady_time start{milliseconds{1'000'000}};
  const service_key key{"public", "g", "s"};
  const instance_place place{"127.0.0.1", 80, "DEFAULT"};
  const service_rules rules;
  service_core core{key, rules, start};

  instance_ptr instance_with(bool is_enabled) const {
    auto made = std::make_shared<instance>();
    made->ip = place.ip;
    made->port = 80;
    made->enabled = is_enabled;
    return made;
  }
  void register_as(const char* client, bool is_enabled) {
    REQUIRE(core.publish(client, client_kind::stream,
                         {instance_with(is_enabled)}, start));
  }
  void override_with(const instance_override& values) {
    core.change_stored({{}, {{place, values}}}, start);
  }
  bool is_enabled() {
    return core.publish_view(wall_time{})->hosts[0]->shown->enabled;
  }

  pb::Command override_command(bool is_enabled) const {
    pb::Command command;
    auto& put = *command.mutable_override_put();
    put.mutable_key()->set_namespace_id(key.space);
    put.mutable_key()->set_group(key.group);
    put.mutable_key()->set_service(key.service);
    put.set_ip(place.ip);
    put.set_port(place.port);
    put.set_cluster(place.cluster);
    put.set_metadata(pb::OverridePut::KEEP);
    put.mutable_record()->set_enabled(is_enabled);
    return command;
  }
  bool online_removes_override() {
    const auto command =
        std::make_shared<const pb::Command>(override_command(true));
    return std::get<command_ptr>(prepare_change(core, command, start))
        ->has_override_remove();
  }
};

} // namespace

TEST_CASE_FIXTURE(drained_service, "an operator enables a disabled start") {
  register_as("first", false);
  CHECK(!online_removes_override());
  override_with({.weight = {}, .enabled = true, .metadata = {}});
  CHECK(is_enabled());
  register_as("first", false);
  CHECK(is_enabled());
  register_as("first", true);
  register_as("first", false);
  CHECK(!is_enabled());
}

TEST_CASE_FIXTURE(drained_service, "a drain continues on the next connection") {
  register_as("first", true);
  override_with({.weight = {}, .enabled = true, .metadata = {}});
  register_as("first", false);
  register_as("second", false);
  REQUIRE(core.retract("first", start));
  CHECK(!is_enabled());
  register_as("second", true);
  CHECK(is_enabled());
}

TEST_CASE_FIXTURE(drained_service, "an old online enables no new start") {
  for (const bool drains_first : {false, true}) {
    register_as("first", true);
    override_with({.weight = {}, .enabled = true, .metadata = {}});
    register_as("first", !drains_first);
    REQUIRE(core.retract("first", start));
    register_as("second", false);
    CHECK(!is_enabled());
    override_with({.weight = {}, .enabled = true, .metadata = {}});
    CHECK(is_enabled());
    // The instance needs this one, so it survives a reconnection.
    REQUIRE(core.retract("second", start));
    register_as("third", false);
    CHECK(is_enabled());
    REQUIRE(core.retract("third", start));
  }
}

TEST_CASE_FIXTURE(drained_service, "an operator cannot enable a synced copy") {
  core.change_catalog(
      {{"k8s/a", catalog_instance{"k8s/a", instance_with(false), {}, true}}},
      start);
  override_with({.weight = {}, .enabled = true, .metadata = {}});
  CHECK(!is_enabled());
}

TEST_CASE_FIXTURE(drained_service, "online keeps the operator's other values") {
  register_as("first", true);
  override_with({.weight = {}, .enabled = false, .metadata = {}});
  CHECK(online_removes_override());
  override_with({.weight = 2, .enabled = false, .metadata = {}});
  CHECK(!online_removes_override());
  override_with({.weight = {}, .enabled = false, .metadata = {{"a", "b"}}});
  CHECK(!online_removes_override());
}

TEST_CASE_FIXTURE(drained_service, "a kept override also keeps its service") {
  register_as("first", true);
  override_with(
      {.weight = {}, .enabled = false, .metadata = {}, .keep_seconds = 3'600});
  REQUIRE(core.retract("first", start));
  const auto end = start + std::chrono::hours{1};
  CHECK(core.next_deadline() == end);
  CHECK(core.stale_overrides(end - milliseconds{1}).empty());
  CHECK(!core.is_idle(end - milliseconds{1}));
  CHECK(core.stale_overrides(end) == std::vector{place});
}

TEST_CASE_FIXTURE(drained_service, "only a kept override needs new members") {
  auto command = override_command(false);
  CHECK(model::command_set(command) == 1);
  command.mutable_override_put()->mutable_record()->set_keep_seconds(1);
  CHECK(model::command_set(command) == 10);
}
