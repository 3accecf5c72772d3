#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/managed.hpp"

namespace muster::model {

/// Why no client of Nacos could ask for it; null: they can.
const char* why_unnameable(const pb::ConfigKey& key);

/// A manager makes the versions of one config what they have to be. It does so
/// by the config domain's own commands, and all are told as one change. They
/// share a row of history, which the last one fills.
class managed_write {
public:
  /// `step` and `by` outlive it.
  managed_write(const apply_step& step, const config_manager& by,
                pb::ConfigKey name, std::string user);

  const std::string& key() const noexcept { return key_; }

  /// A greater revision was here already, as when a former leader is slow.
  bool is_late(std::uint64_t revision) const;
  /// Somebody else has a config under this name, which has to stay as it is.
  bool is_foreign() const;
  /// The revision outlasts the config, so that nothing late brings it back.
  void note(std::uint64_t revision);

  /// Of a config that is not foreign; `finish` has to follow.
  template <class Command>
  void run(Command command) {
    *command.mutable_key() = name_;
    command.set_user(user_);
    // The config domain changes no config that has the mark.
    step_.state.erase(managed_config_table, key_);
    gather(config_domain::apply(step_, command));
  }
  /// Runs it unless content and type are these already.
  void publish(pb::ConfigPublish formal);

  applied finish(bool keeps_name);

private:
  void gather(const applied& one);

  const apply_step& step_;
  const config_manager& by_;
  const pb::ConfigKey name_;
  const std::string key_;
  const std::string user_;
  std::optional<config_changed> change_;
};

} // namespace muster::model
