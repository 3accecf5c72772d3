#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/ownership.hpp"

namespace muster::pb::rollouts {
class Overlay;
} // namespace muster::pb::rollouts

namespace muster::model {

/// Returns why Nacos clients could not request this key, or null if they can.
const char* why_unnameable(const pb::ConfigKey& key);

/// Updates the read-only Nacos copy of a config that another API manages, with
/// ordinary config commands. They are reported as one change and share one
/// history row, which the last fills. Lives within one `apply`, on its thread.
class managed_write {
public:
  /// `step` and `by` must outlive the object.
  managed_write(const apply_step& step, const config_manager& by,
                pb::ConfigKey name, std::string user);

  const std::string& key() const noexcept { return key_; }

  /// Whether a greater revision was applied, as after a slow former leader.
  bool is_late(std::uint64_t revision) const;
  /// Whether another owner's config, which must not change, has this name.
  /// With `takes_over`, a config that the same product published in another
  /// datacenter counts as this manager's.
  bool is_foreign(bool takes_over = false) const;
  /// Stores the revision. It outlasts the config, so that a late command cannot
  /// bring the config back.
  void note(std::uint64_t revision);

  /// The config must not be foreign, and `finish` must be called afterwards.
  template <class Command>
  void run(Command command) {
    *command.mutable_key() = name_;
    command.set_user(user_);
    gather(config_domain::apply(step_, command, owner_kind::api));
  }
  /// Publishes unless the config already has this content and type.
  void publish(pb::ConfigPublish formal);
  /// Copies the overlay of a staged rollout. Without a selection, it removes
  /// it.
  void copy_overlay(const pb::rollouts::Overlay& overlay);

  /// `owner` names the original in the error that other writers get.
  applied finish(bool keeps_name, const std::string& owner = {});

private:
  void gather(const applied& applied);

  const apply_step& step_;
  const config_manager& by_;
  const pb::ConfigKey name_;
  const std::string key_;
  const std::string user_;
  std::optional<config_changed> change_;
};

struct orphan_kind;
extern const orphan_kind revisions_without_copy;

/// Runs `update`, which ends with `finish`, unless a config policy refuses the
/// result. That is returned, and shown in the status until a copy succeeds.
result<applied>
copy_if_allowed(const apply_step& step, const pb::ConfigKey& name,
                const std::function<applied(const apply_step&)>& update);

} // namespace muster::model
