#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/model/apollo/followed.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/migration/units.hpp"
#include "actors/core/model/apollo/retention.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model::apollo::migration {

namespace {

using limits = apollo_migration_domain;

/// Key: environment (empty for the portal's), kind, name.
using marks = table<table_id{198}, mg::Mark>;
/// Key: `stage_key`. The table also has rows without values, keyed by "litter"
/// and the ID of each discarded namespace that still has rows.
using stages = table<table_id{199}, mg::Stage>;

std::string mark_key(const std::string& env, const mg::Unit& unit) {
  const bool is_portals =
      unit.setting().of_portal() || unit.has_consumer() || unit.has_grant();
  // User names are case-sensitive.
  return encode(is_portals ? "" : env,
                static_cast<std::uint64_t>(unit.what_case()),
                unit.has_grant() ? name_of(unit) : lower(name_of(unit)));
}

std::string stage_key(const std::string& env) {
  return encode("stage", env);
}

mg::Verdict verdict_of(mg::Verdict::Kind kind, std::string reason = {},
                       bool is_absent = false) {
  mg::Verdict out;
  out.set_kind(kind);
  out.set_reason(std::move(reason));
  out.set_is_absent(is_absent);
  return out;
}

bool is_taken(const mg::Verdict& said) {
  return said.kind() == mg::Verdict::ADDED
         || said.kind() == mg::Verdict::UPDATED;
}

/// Decides based on which side has changed since the two last agreed.
mg::Verdict judge(const state_reader& state, const std::string& env,
                  bool overwrites, const mg::Unit& unit) {
  if (const auto sound = check_unit(unit); !sound)
    return verdict_of(mg::Verdict::REFUSED, sound.error().message, true);
  if (const auto known = check_known(state, unit); !known)
    return verdict_of(mg::Verdict::LEFT_OUT, known.error().message, true);
  const auto there = digest_there(state, unit);
  const auto here = digest_here(state, env, unit);
  const auto mark = marks::get(state, mark_key(env, unit));
  const bool is_untouched =
      mark ? mark->here() == here : here == 0 || is_blank(state, env, unit);
  if (there == here || (mark && is_untouched && mark->there() == there))
    return verdict_of(mg::Verdict::SAME, {}, here == 0);
  if (const auto room = check_room(state, env, unit); !room)
    return verdict_of(mg::Verdict::REFUSED, room.error().message, here == 0);
  if (is_untouched || overwrites)
    return verdict_of(here == 0 ? mg::Verdict::ADDED : mg::Verdict::UPDATED);
  if (here == 0)
    return verdict_of(mg::Verdict::KEPT, "was deleted in Muster", true);
  if (unit.has_head()
      && refusal_for(followed_entries(state), env, unit.head().main().place()))
    return verdict_of(mg::Verdict::KEPT, "is kept up to date by a bridge");
  if (!mark)
    return verdict_of(mg::Verdict::KEPT, "differs in Muster");
  return verdict_of(mg::Verdict::KEPT, mark->there() == there
                                           ? "was changed in Muster"
                                           : "was changed on both sides");
}

class importer {
public:
  importer(work& on, const mg::Change& what, mg::Answer& out)
      : on_(on), env_(what.env()), what_(what), out_(out) {}

  result<void> run() {
    for (const auto& unit : what_.units())
      take(unit);
    if (what_.has_piece())
      MUSTER_TRY(add(what_.piece()));
    if (what_.sweeps()) {
      drop_stage();
      sweep();
    }
    out_.set_has_litter(first_litter() != 0);
    return {};
  }

private:
  const mg::Verdict& decide(const mg::Unit& unit) {
    auto said = judge(on_.state, env_, what_.overwrites(), unit);
    if (is_taken(said))
      if (const auto owned = check_owners(on_.state, env_, unit); !owned)
        said = verdict_of(
            unit.has_grant() ? mg::Verdict::LEFT_OUT : mg::Verdict::REFUSED,
            owned.error().message, said.kind() == mg::Verdict::ADDED);
    if (is_taken(said))
      said.set_reason(roles_left_out(on_.state, unit));
    return *out_.add_verdicts() = std::move(said);
  }

  void take(const mg::Unit& unit) {
    const auto& said = decide(unit);
    if (unit.has_head()) {
      if (is_taken(said))
        begin(unit.head());
      return;
    }
    if (is_taken(said))
      store(on_, env_, unit);
    if (is_taken(said) || said.kind() == mg::Verdict::SAME)
      remember(unit);
  }

  void remember(const mg::Unit& unit) {
    const auto key = mark_key(env_, unit);
    mg::Mark mark;
    *mark.mutable_names() = names_of(unit);
    mark.set_there(digest_there(on_.state, unit));
    mark.set_here(digest_here(on_.state, env_, unit));
    if (mark.here() == 0)
      marks::erase(on_.state, key);
    else if (on_.state.get(marks::id, key) != to_bytes(mark))
      marks::put(on_.state, key, mark);
  }

  void begin(const mg::Head& head) {
    drop_stage();
    mg::Stage stage;
    *stage.mutable_head() = head;
    auto& main = *stage.mutable_head()->mutable_main();
    auto& place = *main.mutable_place();
    place.set_env(env_);
    // Use the spelling of the definition and the cluster that it belongs to.
    if (const auto kind = definition_for(on_.state, place.app(), place.name()))
      place.set_name(kind->name());
    if (const auto cluster = clusters::get(
            on_.state, key_of(place_of(env_, place.app(), place.cluster()))))
      place = place_of(env_, cluster->place().app(), cluster->place().cluster(),
                       place.name());
    main.set_id(on_.allocate_id("namespace"));
    main.clear_release();
    main.clear_parent_cluster();
    main.set_branch(head.branch().place().cluster());
    if (head.has_branch()) {
      auto& branch = *stage.mutable_head()->mutable_branch();
      branch.set_id(on_.allocate_id("namespace"));
      *branch.mutable_place() =
          place_of(env_, place.app(), main.branch(), place.name());
      branch.clear_release();
      branch.clear_branch();
      branch.set_parent_cluster(place.cluster());
    }
    stage.set_first_release(on_.allocate_id("release"));
    on_.allocate_id("release", stage.first_release() + head.releases());
    stages::put(on_.state, stage_key(env_), stage);
    out_.set_ticket(main.id());
    out_.set_first_release(stage.first_release());
  }

  result<void> add(const mg::Piece& piece) {
    auto stage = stages::get(on_.state, stage_key(env_));
    if (!stage || stage->head().main().id() != piece.ticket())
      return refuse("another migration into " + env_ + " has begun");
    if (piece.number() != stage->pieces())
      return refuse("a batch arrived out of order; run the migration again");
    if (piece.has_branch() && !stage->head().has_branch())
      return refuse("the namespace has no branch");
    stage->set_pieces(piece.number() + 1);
    auto& head = *stage->mutable_head();
    auto done = add_rows(*stage, *head.mutable_main(), piece.main());
    if (done && piece.has_branch())
      done = add_rows(*stage, *head.mutable_branch(), piece.branch());
    if (done)
      done = add_histories(*stage, piece);
    MUSTER_TRY(done);
    stages::put(on_.state, stage_key(env_), *stage);
    return piece.is_last() ? finish(*stage) : done;
  }

  static bool is_reserved(const mg::Stage& stage, std::uint64_t release) {
    return release >= stage.first_release()
           && release - stage.first_release() < stage.head().releases();
  }

  result<void> add_rows(mg::Stage& stage, ap::Namespace& of,
                        const mg::Piece::Rows& rows) {
    for (auto row : rows.items()) {
      row.set_id(on_.allocate_id("item"));
      const auto key = item_key(of.id(), row);
      if (on_.state.get(items::id, key))
        return refuse("the namespace has a duplicate item");
      items::put(on_.state, key, row);
      stage.set_items(stage.items() + 1);
      stage.set_item_bytes(stage.item_bytes() + bytes_of(row));
    }
    for (auto row : rows.commits()) {
      row.set_id(on_.allocate_id("commit"));
      commits::put(on_.state, newest_first(of.id(), row.id()), row);
    }
    for (auto row : rows.releases()) {
      if (!is_reserved(stage, row.id())
          || on_.state.get(release_index::id, encode("id", row.id())))
        return refuse("a release ID is already in use or was not reserved");
      if (on_.state.get(release_index::id, encode("key", of.id(), row.key())))
        return refuse("two releases have the same key");
      *row.mutable_place() = of.place();
      row.set_namespace_id(of.id());
      releases::put(on_.state, newest_first(of.id(), row.id()), row,
                    std::nullopt);
      stage.set_releases(stage.releases() + 1);
      if (!row.is_abandoned())
        of.set_release(std::max(of.release(), row.id()));
    }
    return check_item_totals(stage.items(), stage.item_bytes());
  }

  result<void> add_histories(const mg::Stage& stage, const mg::Piece& piece) {
    const auto& main = stage.head().main();
    for (auto row : piece.histories()) {
      for (const auto id : {row.release(), row.previous_release()})
        if (id != 0 && !is_reserved(stage, id))
          return refuse("history names a release of another namespace");
      if (lower(row.branch()) == lower(main.place().cluster()))
        row.set_branch(main.place().cluster());
      row.set_id(on_.allocate_id("history"));
      histories::put(on_.state, newest_first(main.id(), row.id()), row);
    }
    return {};
  }

  /// If so, it replaces the unit's verdict.
  bool is_refused_by_policy(const mg::Head& head) {
    draft_state draft(on_.state);
    work trial{draft, on_.time_ms, on_.by};
    put(trial, head.main());
    if (head.has_branch())
      put(trial, head.branch());
    const auto violation = changes::find_violation(on_.state, draft);
    if (auto& said = *out_.mutable_verdicts()->rbegin(); violation)
      said = verdict_of(mg::Verdict::REFUSED, violation->message,
                        said.kind() == mg::Verdict::ADDED);
    return violation.has_value();
  }

  /// Judges the unit again, because Muster's data may have changed while the
  /// pieces arrived.
  result<void> finish(const mg::Stage& stage) {
    const auto& head = stage.head();
    if (stage.releases() != head.releases())
      return refuse("releases are missing");
    mg::Unit unit;
    *unit.mutable_head() = head;
    if (!is_taken(decide(unit)) || is_refused_by_policy(head)) {
      drop_stage();
      return {};
    }
    auto place = head.main().place();
    if (const auto was = discard(place); was && !was->branch().empty()) {
      place.set_cluster(was->branch());
      discard(place);
    }
    put(on_, head.main());
    if (head.has_branch())
      put(on_, head.branch());
    announce(on_, head.main());
    stages::erase(on_.state, stage_key(env_));
    remember(unit);
    return {};
  }

  std::optional<ap::Namespace> discard(const ap::Place& place) {
    auto row = namespaces::get(on_.state, key_of(place));
    if (row) {
      namespaces::erase(on_.state, key_of(place), *row);
      litter(*row);
    }
    return row;
  }

  void drop_stage() {
    const auto stage = stages::get(on_.state, stage_key(env_));
    if (!stage)
      return;
    litter(stage->head().main());
    if (stage->head().has_branch())
      litter(stage->head().branch());
    stages::erase(on_.state, stage_key(env_));
  }

  void litter(const ap::Namespace& row) {
    stages::put(on_.state, encode("litter", row.id()), {});
  }

  std::uint64_t first_litter() const {
    const auto page = read_page(on_.state, stages::id, encode("litter"), {}, 1);
    std::string word;
    std::uint64_t id = 0;
    if (!page.rows.empty()
        && !key_codec::decode(page.rows.front().first, word, id))
      corrupt("cannot parse the cleanup record of a migration");
    return id;
  }

  bool may_sweep() const {
    return swept_rows_ < limits::rows_max && swept_bytes_ < limits::bytes_max;
  }

  template <class Table>
  void sweep_table(std::uint64_t namespace_id) {
    std::vector<std::string> keys;
    scan_prefix(on_.state, Table::id, encode(namespace_id),
                [&](std::string_view key, std::string_view raw) {
                  keys.emplace_back(key);
                  ++swept_rows_;
                  swept_bytes_ += raw.size();
                  return may_sweep();
                });
    for (const auto& key : keys)
      Table::erase(on_.state, key);
  }

  void sweep() {
    for (auto id = first_litter(); id != 0; id = first_litter()) {
      sweep_table<releases>(id);
      sweep_table<histories>(id);
      sweep_table<commits>(id);
      sweep_table<items>(id);
      sweep_table<retention::index_rows>(id);
      ++swept_rows_;
      if (!may_sweep())
        return;
      stages::erase(on_.state, encode("litter", id));
    }
  }

  work& on_;
  const std::string& env_;
  const mg::Change& what_;
  mg::Answer& out_;
  int swept_rows_ = 0;
  std::size_t swept_bytes_ = 0;
};

bool is_deleted_here(const state_reader& state, std::string_view key,
                     std::string_view value) {
  std::string env;
  return key_codec::take(key, env)
         && digest_here(state, env, marks::parse(value).names()) == 0;
}

} // namespace

constinit const orphan_kind marks_without_object{
    .table = marks::id, .test_in = each_row<is_deleted_here>};

} // namespace muster::model::apollo::migration

namespace muster::model {

namespace migration = apollo::migration;

result<void> apollo_migration_domain::check(const change& update) {
  if (!apollo::is_name(update.env())
      || apollo::upper(update.env()) != update.env())
    return apollo::refuse("invalid env format");
  if (update.ByteSizeLong() > bytes_max + 1'024
      || update.units_size() > rows_max)
    return apollo::refuse("the migration request is too large for one command");
  const int jobs = (update.units().empty() ? 0 : 1)
                   + (update.has_piece() ? 1 : 0) + (update.sweeps() ? 1 : 0);
  if (jobs != 1)
    return apollo::refuse("one of units, a piece or a sweep is expected");
  if (update.units_size() > 1
      && std::ranges::any_of(update.units(), &migration::mg::Unit::has_head))
    return apollo::refuse("a namespace must be sent in a request of its own");
  return migration::check_piece(update.piece());
}

applied apollo_migration_domain::apply(const apply_step& step,
                                       const change& update) {
  changed out;
  return apollo::apply_whole(step, {}, out, [&](apollo::work& on) {
    return migration::importer(on, update, out).run();
  });
}

void apollo_migration_domain::query(const state_reader& state,
                                    const read& request, found& output) {
  for (const auto& unit : request.units())
    *output.add_verdicts() =
        migration::judge(state, request.env(), request.overwrites(), unit);
  if (!request.units().empty())
    return;
  constexpr std::size_t page_rows = 100;
  const auto page = migration::marks::read(
      state, apollo::encode(request.of_portal() ? "" : request.env()),
      request.from(), page_rows);
  for (const auto& [key, mark] : page.rows)
    if (migration::digest_here(state, request.env(), mark.names()) != 0)
      *output.add_taken() = mark.names();
  output.set_next(page.next);
}

} // namespace muster::model
