#include "protocols/frontend/store/instance_calls.hpp"

#include <memory>
#include <utility>

#include "protocols/frontend/store/naming_command.hpp"

namespace muster::common {

namespace {

std::shared_ptr<pb::Command> stamped(const call_scope& by) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(by.node.time().wall()));
  return command;
}

} // namespace

naming::service_view_ptr view_of(const api::node& node, const key_view& key) {
  const auto slot = node.services().find(key);
  return slot ? slot->view() : nullptr;
}

result<void> check_not_remote(const api::node& node, const key_view& key,
                              std::string_view ip, std::uint16_t port) {
  const auto view = view_of(node, key);
  if (!view || view->remote.empty())
    return {};
  const auto remote = naming::hosts_at(view->remote, ip, port);
  if (remote.empty() || !naming::hosts_at(view->hosts, ip, port).empty())
    return {};
  const auto& metadata = remote.front()->shown->metadata;
  const auto home = metadata.find(naming::datacenter_key);
  return fail(errc::invalid_argument,
              "the instance is a copy from the datacenter "
                  + std::string(home != metadata.end() ? home->second
                                                       : "that exports it")
                  + "; change it there, or set the service's metadata "
                    "muster.federation=off here");
}

awaitable<result<void>> register_instance(call_scope by, service_key key,
                                          std::string client,
                                          naming::instance instance) {
  if (!instance.ephemeral) {
    const auto command = stamped(by);
    auto& put = *command->mutable_instance_put();
    set_key(*put.mutable_key(), key);
    fill_record(*put.mutable_record(), instance);
    MUSTER_CO_TRY(co_await change_service(by, key, command));
    co_return result<void>{};
  }
  const auto shared =
      std::make_shared<const naming::instance>(std::move(instance));
  const auto make = [&] {
    return api::publish_instances{by.meta, client, {}, {shared}};
  };
  MUSTER_CO_TRY(co_await ask_service(by, key, make));
  co_return result<void>{};
}

awaitable<result<void>> remove_instance(call_scope by, service_key key,
                                        std::string client, instance_at where) {
  // Do not create a service just to remove nothing from it. In a cluster,
  // other members may have services that this node has not received yet.
  const bool may_exist = !by.node.facts().standalone
                         || by.node.services().find(key.view()) != nullptr;
  if (where.ephemeral) {
    if (!may_exist)
      co_return result<void>{};
    const auto make = [&] { return api::retract_instances{by.meta, client}; };
    MUSTER_CO_TRY(co_await ask_service(by, key, make));
    co_return result<void>{};
  }
  const auto command = stamped(by);
  auto& remove = *command->mutable_instance_remove();
  set_key(*remove.mutable_key(), key);
  remove.set_ip(std::string{where.ip});
  remove.set_port(where.port);
  // The service's actor, if any, responds once readers see the removal.
  auto changing = may_exist ? change_service(by, key, command)
                            : propose(by, partition_id{0}, command);
  auto done = co_await std::move(changing);
  // A namespace at its limit cannot open the service, but allows removals.
  if (may_exist && !done && done.error().code == errc::resource_exhausted
      && !by.node.services().find(key.view()))
    done = co_await propose(by, partition_id{0}, command);
  if (!done && done.error().code != errc::not_found)
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

awaitable<result<api::beat_answer>>
beat_instance(call_scope by, service_key key, std::string client,
              std::optional<naming::instance> full) {
  const auto slot = by.node.services().find(key.view());
  if (!slot && !full)
    co_return api::beat_answer{};
  const auto shared =
      full ? std::make_shared<const naming::instance>(std::move(*full))
           : nullptr;
  const auto make = [&] { return api::beat_instance{by.meta, client, shared}; };
  if (shared)
    co_return co_await ask_service(by, key, make);
  co_return co_await ask(slot->actor(), make());
}

} // namespace muster::common
