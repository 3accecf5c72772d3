#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

/// Products whose clients expect the same two ports: they share the one of
/// HTTP by path, and the one of gRPC by service.
namespace muster {

/// One of those products. Used by main's thread.
class shared_door {
public:
  virtual ~shared_door() = default;

  virtual std::string_view name() const = 0;
  /// Starts what it does on its own, and adds what it answers. What it adds
  /// may use the door until that is destroyed.
  virtual result<void> open(std::vector<common::product>& products,
                            std::vector<pipeline::grpc_api>& grpc_apis) = 0;
  /// Both ports take clients.
  virtual void on_listening() {}
  /// Before the ports are closed; also if it was never opened.
  virtual void stop() = 0;
};

/// Null if it is off.
std::unique_ptr<shared_door> make_apollo_door(const front_end_parts& parts);
std::unique_ptr<shared_door> make_conflux_door(const front_end_parts& parts);
std::unique_ptr<shared_door> make_memquorum_door(const front_end_parts& parts);

/// Adds Apollo's products as the console calls them, once that door is open.
void add_apollo_for_console(std::vector<common::product>& products,
                            const apollo::door& door);

/// Apollo's products for the main port, once that API is open.
std::vector<common::product>
apollo_for_main_port(const std::shared_ptr<const apollo::door>& door);

} // namespace muster
