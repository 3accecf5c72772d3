#pragma once

#include <memory>
#include <string>

#include <prometheus/collectable.h>

#include "actors/api/node.hpp"
#include "protocols/nacos/http/naming_switches.hpp"

namespace muster::nacos {

class last_probes;

/// Follows the stored switches and probes this node's share of the persistent
/// instances, on a thread of its own. Its metrics may be read by any thread.
class check_runner : public prometheus::Collectable {
public:
  struct settings {
    bool probes = true;
    /// That may be probed, between commas; empty: all but link-local ones.
    std::string networks = {};
  };

  /// `invalid_argument`: a network is none.
  static result<std::shared_ptr<check_runner>>
  start(api::node& node, std::shared_ptr<naming_switches> switches,
        const settings& with);

  virtual std::shared_ptr<last_probes> results() const = 0;

  /// Before the node stops.
  virtual void stop() = 0;
};

} // namespace muster::nacos
