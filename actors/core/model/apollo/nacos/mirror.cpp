#include "actors/core/model/apollo/nacos/mirror.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/model/apollo/adapter.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/text.hpp"
#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/federation/namespace_home.hpp"
#include "actors/core/model/naming/domain.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model::apollo {

namespace {

using links_domain = apollo_nacos_domain;
using progress_row = table<links_domain::progress_table, nx::Progress>;
/// Nacos names are case-sensitive and Apollo's are not, so a recreated
/// namespace may map to another config. Keyed like the notices.
using spellings = table<table_id{195}, ap::Place>;

constexpr std::string_view progress_key = "mirror";
constexpr const char* space_description = "Releases of Apollo";

nx::Progress progress_of(const state_reader& state) {
  return progress_row::get(state, progress_key).value_or(nx::Progress{});
}

template <class Message>
bool is_same(const Message& a, const Message& b) {
  return to_bytes(a) == to_bytes(b);
}

template <class Texts>
bool is_among(const Texts& all, const std::string& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

bool is_listed(const state_reader& state, const std::string& space) {
  return space == public_namespace
         || state.get(table_id::name_space, encode(space));
}

void begin_again(work& on, nx::Progress& progress) {
  progress.set_epoch(on.allocate_id("notice", on.time_ms));
  progress.set_cursor(0);
  progress_row::put(on.state, progress_key, progress);
}

/// A key that is disabled or only observes does not restrict the Apollo API
/// either.
bool is_guarded(const state_reader& state, const ap::Place& place) {
  return std::ranges::any_of(
      rows_of<access_keys>(state, key_of(place_of(place.env(), place.app()))),
      [](const ap::AccessKey& key) {
        return key.is_enabled() && !key.only_observes();
      });
}

std::string text_of(const ap::Release& release, std::string_view format) {
  std::string text;
  if (format == "properties")
    text = properties_text(release.values());
  else
    for (const auto& one : release.values())
      if (one.key() == content_key)
        text = one.value();
  // Nacos does not allow blank configs.
  if (text.find_first_not_of(" \t\r\n") == std::string::npos)
    return "# empty";
  return text;
}

/// Adds what depends on the homes of the targets.
nx::Rules with_homes(const state_reader& state, nx::Rules rules,
                     const nx::Rules& stored) {
  std::uint64_t homes = 0;
  for (const auto& target : rules.targets())
    if (const auto home = federated::home_of(state, target.space()))
      homes += stable_hash(target.space(),
                           2 * home->revision + (home->takes_writes ? 1 : 0));
  rules.set_homes(homes);
  rules.set_takes_over(homes != 0
                       && (rules.takes_over() || stored.takes_over()));
  return rules;
}

/// Whether the namespace came from another datacenter's Apollo, and now has its
/// home here. A copy has no record if that was created after the export.
bool is_inherited(const state_reader& state, const std::string& space) {
  const auto home = federated::home_of(state, space);
  const auto record = namespace_table::get(state, encode(space));
  return home && home->takes_writes && space != public_namespace
         && (!record || record->description() == space_description);
}

/// Beyond its limit, this assumes that there are some.
bool has_releases(const state_reader& state, const std::string& env) {
  constexpr int rows_max = 2'000;
  int rows = 0;
  bool found = false;
  state.scan(namespaces::id, {}, [&](std::string_view, std::string_view value) {
    const auto row = namespaces::parse(value);
    found =
        ++rows > rows_max
        || (row.place().env() == env && row.release() != 0 && !row.has_link());
    return !found;
  });
  return found;
}

void describe_target(const state_reader& state, const nx::Progress& progress,
                     const nx::Target& target, nx::Owed& out) {
  const auto& space = target.space();
  const auto home = federated::home_of(state, space);
  const bool is_elsewhere = home && !home->other_datacenter.empty();
  if (!is_elsewhere) {
    if (is_among(progress.claimed(), space) || (home && !home->takes_writes))
      return;
    if (progress.rules().takes_over() && is_inherited(state, space))
      return out.add_inherited(space);
    if (!is_listed(state, space))
      return;
    out.add_taken(space);
  }
  if (!has_releases(state, target.env()))
    return;
  auto& blocked = *out.add_blocked();
  blocked.set_space(space);
  if (is_elsewhere)
    blocked.set_home(home->other_datacenter);
}

/// Builds one page of pending mirror updates.
class owing {
public:
  owing(const state_reader& state, const nx::Progress& progress, nx::Owed& out)
      : state_(state), progress_(progress), out_(out) {}

  bool is_full() const {
    return notices_ >= links_domain::page_rows_max
           || bytes_ >= links_domain::page_bytes_max;
  }

  void add(const ap::Notice& notice) {
    ++notices_;
    const auto& place = notice.place();
    add_everywhere(place);
    const auto known = spellings::get(state_, key_of(place));
    if (!known || !is_same(*known, place)) {
      *out_.mutable_then()->add_spelled() = place;
      if (known)
        add_everywhere(*known);
    }
    out_.mutable_then()->set_epoch(progress_.epoch());
    out_.mutable_then()->set_cursor(notice.id());
  }

private:
  void add_everywhere(const ap::Place& place) {
    for (const auto* all : {&progress_.rules().targets(), &progress_.former()})
      for (const auto& target : *all)
        if (target.env() == place.env())
          add_in(target.space(), place);
  }

  void add_in(const std::string& space, const ap::Place& place) {
    const auto home = federated::home_of(state_, space);
    // The rules change when it takes writes again, which repeats all notices.
    if (home && !home->takes_writes)
      return;
    auto shown = config_in(space, place);
    shown.set_takes_over(home && progress_.rules().takes_over()
                         && !shown.content().empty());
    const bool is_ours = is_among(progress_.claimed(), space);
    if (!shown.content().empty()
        && (!is_listed(state_, space) || is_among(out_.inherited(), space))
        && !is_among(out_.wanted(), space))
      out_.add_wanted(space);
    if (!is_ours)
      return;
    bytes_ += shown.content().size() + shown.overlay().candidate().size();
    *out_.add_configs() = std::move(shown);
  }

  /// Uses the environment that the Nacos namespace mirrors now, which may
  /// differ from that of `place`.
  nx::Shown config_in(const std::string& space, ap::Place place) const {
    nx::Shown out;
    auto& config = *out.mutable_config();
    config.set_namespace_id(space);
    config.set_group(place.app() + ":" + place.cluster());
    config.set_data_id(format_of(place.name()) == "properties"
                           ? place.name() + ".properties"
                           : place.name());
    out.set_revision(progress_.epoch());
    const auto& targets = progress_.rules().targets();
    const auto target =
        std::find_if(targets.begin(), targets.end(),
                     [&](const auto& one) { return one.space() == space; });
    if (target == targets.end())
      return out;
    place.set_env(target->env());
    if (const auto last = notices::get(state_, key_of(place)))
      out.set_revision(std::max(out.revision(), last->id()));
    fill(place, out);
    return out;
  }

  void fill(const ap::Place& place, nx::Shown& out) const {
    const auto row = namespaces::get(state_, key_of(place));
    // A linked config is already in Nacos, with its own permissions.
    if (!row || !is_same(row->place(), place) || row->has_link()
        || (!progress_.rules().shows_guarded() && is_guarded(state_, place)))
      return;
    const auto release = current_release(state_, *row);
    if (!release)
      return;
    const auto kind = definition_for(state_, place.app(), place.name());
    const auto format =
        kind ? std::string_view(kind->format()) : format_of(place.name());
    out.set_content(text_of(*release, format));
    out.set_md5(plain_md5_hex(out.content()));
    out.set_type(std::string(nacos_type(format)));
    out.set_user(release->stamps().created_by());
    if (const auto overlay = overlay_of(state_, *row)) {
      auto& copy = *out.mutable_overlay();
      const auto candidate = releases::parse(overlay->candidate());
      copy.set_selection(overlay->selection());
      copy.set_candidate(text_of(candidate, format));
      copy.set_md5(plain_md5_hex(copy.candidate()));
      copy.set_type(out.type());
      copy.set_time_ms(candidate.stamps().created_ms());
    }
  }

  const state_reader& state_;
  const nx::Progress& progress_;
  nx::Owed& out_;
  int notices_ = 0;
  std::size_t bytes_ = 0;
};

applied write_shown(const apply_step& step, const nx::Shown& shown) {
  managed_write write(step, apollo_manager, nacos_key(shown.config()),
                      shown.user());
  if (!shown.content().empty()) {
    pb::ConfigPublish formal;
    formal.set_content(shown.content());
    formal.set_md5(shown.md5());
    formal.set_type(shown.type());
    write.publish(std::move(formal));
  } else if (manager_of(step.state, write.key())) {
    write.run(pb::ConfigRemove{});
    // Otherwise Nacos' history would let a reader bypass an access key.
    history_table::erase_prefix(step.state, write.key());
  }
  write.copy_overlay(shown.overlay());
  return write.finish(!shown.content().empty());
}

/// Returns the ID up to which the mirror needs no notice again.
std::uint64_t last_copied_notice(const state_reader& state) {
  const auto progress = progress_of(state);
  auto targets = progress.former();
  targets.MergeFrom(progress.rules().targets());
  if (targets.empty())
    return UINT64_MAX;
  // The cursor passes the notices of such a target, and repeats them later.
  for (const auto& target : targets)
    if (const auto home = federated::home_of(state, target.space());
        home && !home->takes_writes
        && is_among(progress.claimed(), target.space()))
      return 0;
  return is_same(progress.rules(),
                 with_homes(state, progress.rules(), progress.rules()))
             ? progress.cursor()
             : 0;
}

orphan_kind::row_test test_of_notices(const state_reader& state) {
  return [&state, copied = last_copied_notice(state)](std::string_view key,
                                                      std::string_view value) {
    return notices::parse(value).id() <= copied
           && !state.get(namespaces::id, key);
  };
}

void erase_notice(const apply_step& step, std::string_view key) {
  notices::erase(step.state, key);
  spellings::erase(step.state, key);
}

} // namespace

constinit const orphan_kind notices_without_namespace{
    .table = notice_table, .test_in = test_of_notices, .erase = erase_notice};

void announce_keys(work& on, const ap::Place& of) {
  const auto below = key_of(place_of(of.env(), of.app()));
  for (const auto& row : rows_of<namespaces>(on.state, below))
    if (row.release() != 0 && row.parent_cluster().empty())
      announce(on, row);
}

nx::Owed pending_for_mirror(const state_reader& state, const nx::Rules& rules) {
  nx::Owed out;
  const auto progress = progress_of(state);
  if (auto wanted = with_homes(state, rules, progress.rules());
      !is_same(progress.rules(), wanted)) {
    out.set_has_other_rules(true);
    *out.mutable_rules() = std::move(wanted);
    return out;
  }
  if (rules.targets().empty() && progress.former().empty())
    return out;
  for (const auto& target : rules.targets())
    describe_target(state, progress, target, out);
  const auto behind =
      read_page(state, notices_by_id::id, {}, encode(progress.cursor() + 1),
                links_domain::page_rows_max);
  owing page(state, progress, out);
  for (const auto& [_, key] : behind.rows) {
    if (page.is_full())
      return out;
    if (const auto notice = notices::get(state, key))
      page.add(*notice);
  }
  if (out.has_then())
    out.mutable_then()->set_is_end(behind.next.empty());
  return out;
}

void adopt_rules(work& on, const nx::Rules& rules) {
  auto progress = progress_of(on.state);
  if (is_same(progress.rules(), rules))
    return;
  auto before = progress.former();
  before.MergeFrom(progress.rules().targets());
  progress.clear_former();
  for (const auto& target : before)
    if (is_among(progress.claimed(), target.space())
        && std::none_of(rules.targets().begin(), rules.targets().end(),
                        [&](const auto& one) { return is_same(one, target); }))
      *progress.add_former() = target;
  *progress.mutable_rules() = rules;
  begin_again(on, progress);
}

void copy_again(work& on, const std::string& space) {
  if (auto progress = progress_of(on.state);
      is_among(progress.claimed(), space))
    begin_again(on, progress);
}

bool claim_space(work& on, const apply_step& step,
                 const nx::Change::Claim& claim) {
  const auto& space = claim.space();
  auto progress = progress_of(on.state);
  const bool is_ours = is_among(progress.claimed(), space);
  if (!is_ours && !claim.takes_over()
      && (claim.has_configs() || is_listed(on.state, space)))
    return false;
  pb::NamespacePut listing;
  listing.set_id(space);
  listing.set_name(space);
  listing.set_description(space_description);
  naming_domain::apply({step.time_ms, step.partition, step.index, on.state},
                       listing);
  if (is_ours)
    return true;
  progress.add_claimed(space);
  begin_again(on, progress);
  return true;
}

void pass_notices(work& on, const nx::Passed& passed) {
  auto progress = progress_of(on.state);
  if (passed.epoch() != progress.epoch()
      || passed.cursor() <= progress.cursor())
    return;
  for (const auto& place : passed.spelled())
    spellings::put(on.state, key_of(place), place);
  progress.set_cursor(passed.cursor());
  if (passed.is_end())
    progress.clear_former();
  progress_row::put(on.state, progress_key, progress);
}

applied show_config(const apply_step& step, const nx::Shown& shown) {
  managed_write write(step, apollo_manager, nacos_key(shown.config()),
                      shown.user());
  if (write.is_late(shown.revision()))
    return step.done(0, false);
  write.note(shown.revision());
  if (write.is_foreign(shown.takes_over())) {
    nx::Changed said;
    said.set_is_taken(true);
    auto out = step.done(0, false);
    out.result.data = to_bytes(said);
    return out;
  }
  const auto update = [&shown](const apply_step& draft) {
    return write_shown(draft, shown);
  };
  return copy_if_allowed(step, nacos_key(shown.config()), update)
      .value_or(step.done(0, false));
}

} // namespace muster::model::apollo
