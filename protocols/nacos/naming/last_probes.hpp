#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "actors/core/naming/check_schedule.hpp"
#include "protocols/nacos/checks/cause.hpp"

namespace muster::nacos {

/// What the last probe of each of this node's targets came to: one small note
/// for each, which goes with its target. Any thread.
class last_probes {
public:
  struct note {
    wall_time when;
    naming::check_kind kind;
    std::uint16_t port; ///< that was probed
    naming::probe_result what;
    checks::cause why;
  };
  using address = std::pair<std::string, std::uint16_t>;

  /// Replaces a service's targets; those that stay keep their notes.
  void set_targets(const service_key& service,
                   std::span<const naming::check_target> targets) {
    notes kept;
    for (const auto& each : targets)
      kept.try_emplace({each.ip, each.port});
    const std::lock_guard lock(mutex_);
    if (const auto before = services_.extract(service))
      for (auto& [at, last] : kept)
        if (const auto found = before.mapped().find(at);
            found != before.mapped().end())
          last = found->second;
    if (!kept.empty())
      services_.emplace(service, std::move(kept));
  }

  /// Ignored if it is no target any more.
  void put(const naming::check_target& target, const note& last) {
    const std::lock_guard lock(mutex_);
    if (auto* place = place_of(target.service, {target.ip, target.port}))
      *place = last;
  }

  std::optional<note> find(const service_key& service, const address& at) {
    const std::lock_guard lock(mutex_);
    const auto* place = place_of(service, at);
    return place ? *place : std::nullopt;
  }

private:
  using notes = std::map<address, std::optional<note>>;

  std::optional<note>* place_of(const service_key& service, const address& at) {
    const auto of = services_.find(service);
    if (of == services_.end())
      return nullptr;
    const auto found = of->second.find(at);
    return found == of->second.end() ? nullptr : &found->second;
  }

  std::mutex mutex_;
  std::map<service_key, notes> services_;
};

} // namespace muster::nacos
