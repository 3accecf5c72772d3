#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/base/trace_context.hpp"
#include "actors/core/model/keys.hpp"

namespace muster::runtime {

/// Carries the trace contexts of sampled registrations to other nodes. They are
/// appended to the messages of Distro, the protocol that replicates ephemeral
/// instances, whose core does not know about them. Traces beyond a fixed limit
/// are dropped. One actor owns and uses it.
class distro_traces {
public:
  void add(const service_key& service, const std::string& client,
           const trace_context& trace);
  trace_context find(const service_key& service,
                     const std::string& client) const;
  void clear() noexcept { all_.clear(); }

  std::shared_ptr<const std::string>
  appended_to(const std::shared_ptr<const std::string>& message) const;
  void add_from(const std::string& message);

private:
  std::map<std::pair<service_key, std::string>, trace_context> all_;
};

} // namespace muster::runtime
