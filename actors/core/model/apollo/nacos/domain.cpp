#include "actors/core/model/apollo/nacos/domain.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/nacos/links.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/config/ownership.hpp"

namespace muster::model {

namespace apollo {

namespace {

using links_domain = apollo_nacos_domain;

constexpr std::size_t name_bytes_max = 256;
constexpr int envs_max = 1'000;

bool is_part(const std::string& name) {
  return !name.empty() && name.size() <= name_bytes_max;
}

bool is_good(const ap::Link& config) {
  return is_part(config.namespace_id()) && is_part(config.group())
         && is_part(config.data_id());
}

bool is_good(const ap::Place& place) {
  return is_part(place.env()) && is_part(place.app())
         && is_part(place.cluster()) && is_part(place.name());
}

bool is_good(const nx::Target& target) {
  return is_part(target.env()) && is_part(target.space());
}

bool is_good(const nx::Version& version) {
  return version.md5().size() <= name_bytes_max
         && version.problem().size() <= links_domain::problem_bytes_max
         && version.content().empty()
         && std::cmp_less_equal(version.values_size(), namespace_items_max)
         && version.ByteSizeLong() <= 2 * namespace_bytes_max;
}

template <class Rows>
bool are_good(const Rows& all, int count_max) {
  return all.size() <= count_max
         && std::all_of(all.begin(), all.end(),
                        [](const auto& one) { return is_good(one); });
}

bool is_good(const nx::Change& what) {
  switch (what.what_case()) {
  case nx::Change::kAdopt:
    return are_good(what.adopt().targets(), envs_max);
  case nx::Change::kClaim:
    return is_part(what.claim().space());
  case nx::Change::kPassed:
    return are_good(what.passed().spelled(), links_domain::page_rows_max);
  case nx::Change::kShow:
    return is_good(what.show().config());
  case nx::Change::kLink:
    return is_good(what.link().place()) && is_good(what.link().config())
           && is_good(what.link().first())
           && what.link().envs_size() <= envs_max;
  case nx::Change::kUnlink:
    return is_good(what.unlink());
  case nx::Change::kFollow:
    return is_good(what.follow().version());
  case nx::Change::WHAT_NOT_SET:
    break;
  }
  return false;
}

result<void> take(result<nx::Linked> link, nx::Changed& out) {
  MUSTER_TRY(link);
  *out.mutable_link() = std::move(*link);
  return {};
}

result<void> change_home(work& on, const apply_step& step,
                         const nx::Change& what, nx::Changed& out) {
  if (what.has_link())
    return take(make_link(on, what.link()), out);
  if (what.has_follow())
    return take(follow_link(on, what.follow()), out);
  if (what.has_unlink())
    return remove_link(on, what.unlink());
  if (what.has_adopt())
    adopt_rules(on, what.adopt());
  else if (what.has_passed())
    pass_notices(on, what.passed());
  else
    out.set_is_taken(!claim_space(on, step, what.claim()));
  return {};
}

} // namespace

} // namespace apollo

std::uint32_t apollo_nacos_domain::command_set_of(const change& update) {
  if (update.show().has_overlay())
    return overlay_command_set;
  return update.show().takes_over() || update.claim().takes_over()
             ? takeover_command_set
             : command_set;
}

result<void> apollo_nacos_domain::check(const change& update) {
  if (!apollo::is_good(update))
    return fail(errc::invalid_argument,
                "a name is empty or has more than 256 bytes, or the config is "
                "too large for a namespace");
  return {};
}

applied apollo_nacos_domain::apply(const apply_step& step,
                                   const change& update) {
  if (update.has_show())
    return apollo::show_config(step, update.show());
  // If this were in `watched_tables`, a snapshot would report Nacos' namespaces
  // twice.
  static constexpr std::array borrowed{table_id::name_space};
  row_recorder rows{step.state, borrowed};
  changed out;
  auto done =
      apollo::apply_whole({step.time_ms, step.partition, step.index, rows},
                          update.by(), out, [&](apollo::work& on) {
                            return apollo::change_home(on, step, update, out);
                          });
  rows.emit_events(step, done);
  return done;
}

void apollo_nacos_domain::query(const state_reader& state, const read& request,
                                found& output) {
  if (request.has_owed())
    *output.mutable_owed() = apollo::pending_for_mirror(state, request.owed());
  else if (request.has_links())
    apollo::list_links(state, request.links(), output);
  else if (request.has_versions())
    apollo::list_versions(state, request.versions(), output);
}

} // namespace muster::model
