#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/followed.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/releasing/ledger.hpp"
#include "actors/core/model/apollo/settings.hpp"

namespace muster::model::apollo::releasing {

namespace {

using limits = apollo_releases_domain;

/// Skips comments and blank lines.
std::vector<ap::Item> keyed_items(const state_reader& state,
                                  const ap::Namespace& of) {
  auto rows = items_of(state, of.id());
  std::erase_if(rows, [](const ap::Item& row) { return row.key().empty(); });
  return rows;
}

/// A lock still applies after the setting that caused it has been turned off.
result<void> check_four_eyes(const work& on, const ap::Namespace& row,
                             const rp::Note& note) {
  const auto& env = row.place().env();
  if (!note.is_emergency() && row.locked_by() == on.by.user())
    return refuse("Config can not be published by yourself.");
  if (note.is_emergency() && note.is_by_person()
      && !allows_emergencies(on.state, env))
    return refuse("Env: " + env + " is not supported emergency publish now");
  return {};
}

/// Applies one change. Each step returns an error or fills `out_`.
class changer {
public:
  changer(work& on, const rp::Change& what, rp::Changed& out)
      : on_(on), what_(what), out_(out) {}

  result<void> run() {
    MUSTER_TRY(find());
    switch (what_.what_case()) {
    case rp::Change::kPublish:
      return publish(what_.publish());
    case rp::Change::kRollback:
      return roll_back(what_.rollback());
    case rp::Change::kMakeBranch:
      return make_branch();
    case rp::Change::kSetRules:
      return set_rules(what_.set_rules());
    case rp::Change::kMerge:
      return merge(what_.merge());
    case rp::Change::kDropBranch:
      return abandon(what_.drop_branch());
    case rp::Change::WHAT_NOT_SET:
      break;
    }
    return refuse("the request specifies no operation");
  }

private:
  bool is_gray() const { return branch_.id() != 0; }
  ap::Namespace& subject() { return is_gray() ? branch_ : main_; }

  /// A request names a branch either next to its namespace or as the cluster.
  result<void> find() {
    const auto& place = what_.place();
    auto row = editable_at(on_.state, place);
    if (!row && row.error().code == errc::not_found && !what_.has_publish())
      return refuse("namespace not exist for " + in_words(place));
    if (row && !row->parent_cluster().empty()) {
      if (!what_.has_publish() && !what_.has_rollback())
        return refuse(place.cluster() + " is a gray branch, not a cluster");
      branch_ = *row;
      row = editable_at(on_.state, main_place(branch_));
    }
    MUSTER_TRY(row);
    main_ = std::move(*row);
    if (what_.branch().empty())
      return {};
    auto branch = branch_of(on_.state, main_);
    if (branch && lower(main_.branch()) == lower(what_.branch())) {
      branch_ = std::move(*branch);
      return {};
    }
    if (!what_.has_publish())
      return refuse(no_branch(place, what_.branch()));
    return fail(errc::not_found,
                "namespace not found for "
                    + in_words(place_of(place.env(), place.app(),
                                        what_.branch(), place.name())));
  }

  result<void> give(result<ap::Release> made) {
    MUSTER_TRY(made);
    *out_.mutable_release() = std::move(*made);
    return {};
  }

  result<void> check_lock(const ap::Namespace& row, const rp::Note& note) {
    return what_.requested().is_reviewed() ? result<void>{}
                                           : check_four_eyes(on_, row, note);
  }

  result<void> release(value_list values, const rp::Change::Publish& how) {
    if (!is_gray())
      return give(release_main(on_, main_, std::move(values), how.note(),
                               {ap::History::NORMAL_RELEASE}));
    announce(on_, main_);
    return give(release_branch(on_, main_, branch_, values, how.deleted_keys(),
                               how.note()));
  }

  result<void> publish(const rp::Change::Publish& how) {
    MUSTER_TRY(check_lock(subject(), how.note()));
    auto items = values_to_release(on_.state, subject());
    if (!what_.requested().has_values())
      return release(std::move(items), how);
    const auto& frozen = what_.requested().values().all();
    if (are_alike(items, frozen))
      return release(frozen, how);
    // Later edits stay unreleased, so their lock must stay too.
    const auto editor = subject().locked_by();
    MUSTER_TRY(release(frozen, how));
    subject().set_locked_by(editor);
    put(on_, subject());
    return {};
  }

  result<void> check_active(std::uint64_t id) {
    const auto row = releases::get(on_.state, newest_first(subject().id(), id));
    if (!row)
      return refuse("release " + std::to_string(id) + " is not one of "
                    + in_words(subject().place()));
    if (row->is_abandoned())
      return refuse("release is not active");
    return {};
  }

  result<void> check_rollback(const rp::Change::Rollback& how) {
    if (how.has_to() && how.to() == how.release())
      return refuse("current release equal to target release");
    MUSTER_TRY(check_active(how.release()));
    // Apollo would abandon an older release and report success, with no effect
    // on clients.
    if (how.release() != subject().release())
      return refuse("release " + std::to_string(how.release())
                    + " is not in effect: only the newest active one, "
                    + std::to_string(subject().release())
                    + ", can be rolled back");
    return how.has_to() ? check_active(how.to()) : result<void>{};
  }

  result<void> roll_back(const rp::Change::Rollback& how) {
    MUSTER_TRY(check_rollback(how));
    auto& of = subject();
    std::vector<std::uint64_t> ids; // the last one stays active
    each_active(on_.state, of, [&](std::uint64_t id, std::string_view) {
      ids.push_back(id);
      return how.has_to() ? id != how.to() : ids.size() < 2;
    });
    if (ids.size() < 2)
      return refuse("Can't rollback namespace(appId=" + of.place().app()
                    + ", clusterName=" + of.place().cluster()
                    + ", namespaceName=" + of.place().name()
                    + ") because there is only one active release");
    of.set_release(ids.back());
    put(on_, of);
    ids.pop_back();
    for (const auto id : ids) {
      const auto key = newest_first(of.id(), id);
      if (auto row = releases::get(on_.state, key)) {
        row->set_is_abandoned(true);
        on_.stamp(*row->mutable_stamps());
        releases::put(on_.state, key, *row, row);
      }
    }
    record(on_, main_, of, how.release(), {ap::History::ROLLBACK});
    announce(on_, main_);
    // A branch returns to exactly its earlier values. Its next release picks up
    // the main namespace's changes.
    if (is_gray())
      return {};
    rp::Note note;
    note.set_title(on_.generate_name().substr(0, 14)
                   + "-master-rollback-merge-to-gray");
    return rebase(on_, main_, note, ap::History::MASTER_ROLLBACK_MERGE_TO_GRAY);
  }

  result<void> make_branch() {
    // Apollo uses this text for a namespace that already has a branch.
    if (!main_.branch().empty())
      return refuse("namespace not exist for " + in_words(what_.place()));
    main_.set_branch(on_.generate_name());
    branch_.set_id(on_.allocate_id("namespace"));
    *branch_.mutable_place() = main_.place();
    branch_.mutable_place()->set_cluster(main_.branch());
    branch_.set_parent_cluster(main_.place().cluster());
    on_.stamp(*branch_.mutable_stamps());
    put(on_, main_);
    put(on_, branch_);
    *out_.mutable_branch() = branch_;
    return {};
  }

  result<void> set_rules(const rp::Change::SetRules& how) {
    release_action what{ap::History::APPLY_GRAY_RULES,
                        json_member("rules", how.rules())};
    if (branch_.has_rule_stamps())
      what.context += ',' + json_member("oldRules", branch_.rules());
    *branch_.mutable_rules() = how.rules();
    on_.stamp(*branch_.mutable_rule_stamps());
    put(on_, branch_);
    record(on_, main_, branch_, branch_.release(), what);
    announce(on_, main_);
    return {};
  }

  result<void> merge(const rp::Change::Merge& how) {
    const auto released =
        current_release(on_.state, main_).value_or(ap::Release{});
    if (!are_alike(values_to_release(on_.state, main_), released.values()))
      return refuse(
          "Merge operation failed. Because master has modified items");
    // The branch's lock also applies, because a merge releases its unreleased
    // edits.
    for (const auto* row : {&main_, &branch_})
      MUSTER_TRY(check_lock(*row, how.note()));
    MUSTER_TRY(change_items(on_, main_, keyed_items(on_.state, branch_), {},
                            edited_by::merging));
    const auto name = std::string(main_.branch());
    // Avoid rebasing a branch that is about to be deleted.
    if (!how.keeps_branch())
      main_.clear_branch();
    auto made = give(release_main(
        on_, main_, values_to_release(on_.state, main_), how.note(),
        {ap::History::GRAY_RELEASE_MERGE_TO_MASTER,
         json_member("sourceBranch", name) + R"(,"baseReleaseId":)"
             + std::to_string(branch_.release())}));
    if (made && !how.keeps_branch())
      drop_branch(ap::History::GRAY_RELEASE_DELETED_AFTER_MERGE);
    return made;
  }

  result<void> abandon(const rp::Change::DropBranch& how) {
    if (how.only_unreleased() && branch_.release() != 0)
      return fail(errc::permission_denied,
                  "the branch has been released, so deleting it requires the "
                  "release permission");
    drop_branch(ap::History::ABANDON_GRAY_RELEASE);
    return {};
  }

  void drop_branch(ap::History::Operation why) {
    main_.clear_branch();
    put(on_, main_);
    record(on_, main_, branch_, branch_.release(), {why});
    erase_namespace(on_, branch_);
  }

  work& on_;
  const rp::Change& what_;
  rp::Changed& out_;
  ap::Namespace main_;
  ap::Namespace branch_; ///< set only if the change is about a branch
};

result<void> check_note(const rp::Note& note) {
  if (note.title().empty())
    return refuse("Params(releaseTitle) can not be empty");
  if (std::max(note.title().size(), note.comment().size())
      > limits::text_bytes_max)
    return refuse("releaseTitle and releaseComment may have at most "
                  + std::to_string(limits::text_bytes_max) + " bytes each");
  return {};
}

result<void> check_change(const rp::Change& what) {
  if (what.what_case() == rp::Change::WHAT_NOT_SET)
    return refuse("the request specifies no operation");
  const auto& place = what.place();
  for (const auto* text : {&what.by().user(), &place.env(), &place.app(),
                           &place.cluster(), &place.name()})
    if (text->empty() || text->size() > limits::text_bytes_max)
      return refuse("the operator or a name is empty or too long");
  if (what.ByteSizeLong() > limits::list_bytes_max)
    return refuse("rules and grayDelKeys may have at most "
                  + std::to_string(limits::list_bytes_max >> 10U) + " KiB");
  if (what.branch().empty()
      && (what.has_set_rules() || what.has_merge() || what.has_drop_branch()
          || !what.publish().deleted_keys().empty()))
    return refuse("the request specifies no branch");
  for (const auto& rule : what.set_rules().rules())
    if (rule.client_app().empty())
      return refuse("each of ruleItems needs a clientAppId");
  if (what.has_publish())
    return check_note(what.publish().note());
  return what.has_merge() ? check_note(what.merge().note()) : result<void>{};
}

} // namespace

value_list values_to_release(const state_reader& state,
                             const ap::Namespace& of) {
  value_list out;
  for (auto& item : keyed_items(state, of)) {
    auto& one = *out.Add();
    one.set_key(std::move(*item.mutable_key()));
    one.set_value(std::move(*item.mutable_value()));
  }
  return out;
}

} // namespace muster::model::apollo::releasing

namespace muster::model {

result<void> apollo_releases_domain::check(const change& update) {
  return apollo::releasing::check_change(update);
}

applied apollo_releases_domain::apply(const apply_step& step,
                                      const change& update) {
  changed out;
  const auto run = [&](const apply_step& draft) {
    return apollo::apply_whole(draft, update.by(), out, [&](apollo::work& on) {
      return apollo::releasing::changer(on, update, out).run();
    });
  };
  return apollo::unless_followed(step, update.by(), run);
}

} // namespace muster::model
