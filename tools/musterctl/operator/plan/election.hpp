#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <boost/json/value.hpp>

#include "actors/core/base/clock.hpp"

namespace muster::k8s_operator {

/// Leader election with a Lease, by the rules of Kubernetes' client-go. A Lease
/// expires when this process has seen no change for its duration, so the clocks
/// of the candidates do not need to agree. Pure.
class election {
public:
  election(std::string identity, std::int64_t duration_s)
      : identity_(std::move(identity)), duration_s_(duration_s) {}

  /// Takes the stored Lease, or null if there is none. Returns the Lease to
  /// write, or nullopt while another candidate holds it.
  std::optional<boost::json::value> bid(const boost::json::value& lease,
                                        steady_time now, wall_time wall);

  /// The Lease without its holder, or nullopt if that is another candidate.
  std::optional<boost::json::value>
  release(const boost::json::value& lease) const;

  /// How long a successful bid allows acting, from before it was sent. The rest
  /// of the duration is for requests that are still on their way.
  milliseconds term() const { return milliseconds(duration_s_ * 2'000 / 3); }
  milliseconds interval() const { return milliseconds(duration_s_ * 200); }

private:
  std::string identity_;
  std::int64_t duration_s_;
  std::string version_, holder_;
  steady_time expires_{};
};

} // namespace muster::k8s_operator
