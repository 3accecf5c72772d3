#include "actors/core/model/config/managed_write.hpp"

#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/orphan_kind.hpp"

namespace muster::model {

namespace {

/// The last revision for each config key.
constexpr table_id managed_revision_table{158};

bool has_no_copy(const state_reader& state, std::string_view config,
                 std::string_view /*revision*/) {
  return manager_of(state, config) == nullptr;
}

} // namespace

constinit const orphan_kind revisions_without_copy{
    .table = managed_revision_table, .test_in = each_row<has_no_copy>};

const char* why_unnameable(const pb::ConfigKey& key) {
  if (key.namespace_id().size() > 64 || key.namespace_id().contains('.'))
    return "a namespace of Nacos has at most 64 bytes, and no dot";
  if (key.group().size() > 128)
    return "a group of Nacos has at most 128 bytes";
  return nullptr;
}

managed_write::managed_write(const apply_step& step, const config_manager& by,
                             pb::ConfigKey name, std::string user)
    : step_(step), by_(by), name_(std::move(name)), key_(key_of(name_)),
      user_(user.empty() ? by.mark : std::move(user)) {}

bool managed_write::is_late(std::uint64_t revision) const {
  const auto last = step_.state.get(managed_revision_table, key_);
  return last && parse_count(*last) > revision;
}

bool managed_write::is_foreign(bool takes_over) const {
  if (const auto owner = owner_of(step_.state, key_))
    return owner.api != &by_;
  if (const auto stored = config_table::get(step_.state, key_))
    return !takes_over || !was_copied_from(*stored, by_);
  return count_grays(step_.state, key_) > 0;
}

void managed_write::note(std::uint64_t revision) {
  step_.state.put(managed_revision_table, key_, key_codec::encode(revision));
}

void managed_write::publish(pb::ConfigPublish formal) {
  formal.set_description(by_.description);
  const auto was = config_table::get(step_.state, key_);
  if (!was || was->content() != formal.content()
      || was->type() != formal.type())
    run(std::move(formal));
}

void managed_write::copy_overlay(const pb::rollouts::Overlay& overlay) {
  if (put_overlay(step_, to_config_key(name_),
                  overlay.selection().empty() ? std::nullopt
                                              : std::optional(overlay)))
    (change_ ? *change_ : change_.emplace()).content_changed = true;
}

void managed_write::gather(const applied& applied) {
  for (const auto& told : applied.events) {
    const auto& part = std::get<config_changed>(told.what);
    auto& all = change_ ? *change_ : change_.emplace();
    all.content_changed |= part.content_changed;
    all.created |= part.created;
    all.removed |= part.removed;
  }
}

applied managed_write::finish(bool keeps_name, const std::string& owner) {
  set_manager(step_.state, key_,
              keeps_name ? config_owner{owner_kind::api, &by_, owner}
                         : config_owner{});
  auto out = step_.done(0, false);
  if (change_) {
    change_->key = to_config_key(name_);
    change_->now = load_config(step_.state, change_->key);
    step_.tell(out, std::move(*change_));
  }
  return out;
}

result<applied>
copy_if_allowed(const apply_step& step, const pb::ConfigKey& name,
                const std::function<applied(const apply_step&)>& update) {
  applied out;
  auto violation = changes::attempt(
      step, [&](const apply_step& draft) { out = update(draft); });
  changes::set_held(step.state, policies::nacos_scope(name.namespace_id()),
                    name.group() + '/' + name.data_id(), violation);
  if (violation)
    return std::unexpected(std::move(*violation));
  return out;
}

} // namespace muster::model
