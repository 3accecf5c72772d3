#include "protocols/apis/bridge/remote/system.hpp"

namespace muster::bridge {

async<entry_listing>
entry_store::list_grays(std::string /*scope*/,
                        std::vector<std::string> /*keys*/) {
  co_return entry_listing();
}

async<double> remote_registry::read_protection_threshold(service_key /*key*/) {
  co_return 0.0;
}

async<void> remote_registry::send_heartbeat(copy_write /*write*/) {
  co_return result<void>();
}

async<void> remote_registry::clean_up() {
  co_return result<void>();
}

async<std::optional<std::uint32_t>>
remote_registry::count_consumers(service_key /*key*/) {
  co_return std::nullopt;
}

async<std::optional<std::uint32_t>>
remote_system::count_listeners(std::string /*scope*/, std::string /*key*/) {
  co_return std::nullopt;
}

} // namespace muster::bridge
