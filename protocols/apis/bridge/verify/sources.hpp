#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "protocols/apis/bridge/remote/adapters.hpp"
#include "protocols/frontend/http/local_client.hpp"

namespace muster::api {
class node;
} // namespace muster::api

namespace muster::bridge::verify {

struct reply {
  unsigned status = 0;
  std::string body;
};

/// One server of the old system, or one node of Muster. One thread uses it.
class source {
public:
  source(std::string own_name, bool is_a_node)
      : name(std::move(own_name)), is_muster(is_a_node) {}
  virtual ~source() = default;

  /// Logs in, if that is needed.
  virtual async<void> connect();
  /// Whether it has the routes of Nacos 3. It is valid after `connect`.
  virtual bool has_v3() const { return is_muster; }
  /// Sends a GET request. `path` is percent-encoded.
  virtual async<reply> get(std::string path, parameters query) = 0;

  const std::string name;
  const bool is_muster;
};

/// The bridge in `dependencies` must have one URL.
std::unique_ptr<source> old_server(adapter_dependencies dependencies);

/// This node's HTTP ports, which it asks with its own token. The requests pass
/// the same routes and handlers as those of clients. Any I/O thread.
class own_ports {
public:
  static constexpr std::string_view topic = "bridge-get";

  /// Only the main thread calls it.
  void add(std::string_view module, const http::local_client& port);
  /// A question is the system's number, a space and the request's target. The
  /// response is the status, a space and the body.
  async<std::string> respond(std::string question) const;

private:
  using port_map = std::map<std::string, http::local_client, std::less<>>;
  api::handle_cell<port_map> ports_;
};

/// All members that are not down. Both arguments must outlive them.
std::vector<std::unique_ptr<source>>
muster_nodes(const api::node& node, const own_ports& ports, wire::System api);

} // namespace muster::bridge::verify
