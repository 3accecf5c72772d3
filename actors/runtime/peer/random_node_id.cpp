#include "actors/runtime/peer/random_node_id.hpp"

#include <cstdint>
#include <random>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/node_id.hpp>

namespace muster::runtime {

namespace {

/// CAF 0.17 has no setting for the ID. It initializes the modules in the order
/// of their slots, and spawns the first actor afterward. This module takes an
/// unused slot after the middleman's, and replaces the ID that the middleman
/// has set.
class node_id_module final : public caf::actor_system::module {
public:
  explicit node_id_module(caf::actor_system& system) : system_(system) {}

  void init(caf::actor_system_config&) override {
    // The format is CAF's default one, which released versions can read.
    std::random_device source;
    caf::node_id::default_data::host_id_type host{};
    for (auto& byte : host)
      byte = static_cast<std::uint8_t>(source());
    const std::uint32_t process = source() | 1U; // 0 is invalid
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast)
    const_cast<caf::node_id&>(system_.node()) =
        caf::make_node_id(process, host);
  }
  void start() override {}
  void stop() override {}
  id_t id() const override { return opencl_manager; }
  void* subtype_ptr() override { return this; }

private:
  caf::actor_system& system_;
};

} // namespace

void use_random_node_id(caf::actor_system_config& config) {
  config.module_factories.emplace_back(
      [](caf::actor_system& system) -> caf::actor_system::module* {
        return new node_id_module(system);
      });
}

} // namespace muster::runtime
