#include "actors/core/model/apollo/items/changes.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/core/model/apollo/grants.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model::apollo {

namespace {

using domain = apollo_items_domain;
using ap::items::Change;
using ap::items::Changed;
using ap::items::Import;
using ap::items::Piece;

template <class Value>
result<void> done(const result<Value>& outcome) {
  MUSTER_TRY(outcome);
  return {};
}

std::optional<ap::Item> item_in(const state_reader& state,
                                const ap::Namespace& in,
                                const std::string& key) {
  return items::get(state, encode(in.id(), key));
}

result<void> put_item(work& on, ap::Namespace& in, const Change::Put& what,
                      Changed& out) {
  const auto& key = what.item().key();
  const bool exists = item_in(on.state, in, key).has_value();
  if (exists && !what.may_update())
    return refuse("item already exists for itemKey:" + key);
  if (!exists && !what.may_create())
    return std::unexpected(item_not_found(in.place(), key));
  const auto commit =
      change_items(on, in, {&what.item(), 1}, {}, edited_by::person);
  if (!what.may_update())
    *out.mutable_item() = item_in(on.state, in, key).value_or(ap::Item{});
  return done(commit);
}

result<void> erase_item(work& on, ap::Namespace& in, const std::string& key) {
  if (!item_in(on.state, in, key))
    return std::unexpected(item_not_found(in.place(), key));
  return done(change_items(on, in, {}, {&key, 1}, edited_by::person));
}

result<void> set_text(work& on, ap::Namespace& in, const Change::Text& text) {
  if (text.namespace_id() != 0 && text.namespace_id() != in.id())
    return refuse("namespace not exist.");
  std::vector<ap::Item> lines(text.lines().begin(), text.lines().end());
  for (auto& line : lines) {
    if (const auto was = item_in(on.state, in, line.key())) {
      line.set_type(was->type());
      line.set_comment(was->comment());
    }
  }
  if (format_of(in.place().name()) != "properties")
    return done(change_items(on, in, lines, {}, edited_by::person));
  return done(set_items(on, in, lines, edited_by::person));
}

/// Restores the type, comment and line that these items had when they were
/// deleted, if a recent commit records them.
void recall(const state_reader& state, const ap::Namespace& in,
            std::map<std::string, ap::Item*> unknown) {
  std::size_t bytes = 0;
  scan_prefix(state, commits::id, encode(in.id()),
              [&](std::string_view /*key*/, std::string_view raw) {
                const auto commit = commits::parse(raw);
                for (const auto& was : commit.deleted()) {
                  if (const auto one = unknown.extract(was.key())) {
                    one.mapped()->set_type(was.type());
                    one.mapped()->set_comment(was.comment());
                    one.mapped()->set_line(was.line());
                  }
                }
                bytes += raw.size();
                return !unknown.empty() && bytes < namespace_bytes_max;
              });
}

result<void> revert(work& on, ap::Namespace& in) {
  const auto release = current_release(on.state, in).value_or(ap::Release{});
  const std::set<std::string_view> of_branch(release.branch_keys().begin(),
                                             release.branch_keys().end());
  std::vector<ap::Item> lines;
  std::map<std::string, ap::Item*> deleted;
  lines.reserve(static_cast<std::size_t>(release.values_size()));
  for (const auto& one : release.values()) {
    if (!in.parent_cluster().empty() && !of_branch.contains(one.key()))
      continue;
    auto& line = lines.emplace_back(
        item_in(on.state, in, one.key()).value_or(ap::Item{}));
    if (line.key().empty()) {
      line.set_key(one.key());
      line.set_line(static_cast<std::uint32_t>(lines.size()));
      deleted[one.key()] = &line;
    }
    line.set_value(one.value());
  }
  recall(on.state, in, std::move(deleted));
  for (auto& remark : rows_of<items>(on.state, encode(in.id(), "")))
    lines.push_back(std::move(remark));
  std::ranges::stable_sort(lines, {}, &ap::Item::line);
  return done(set_items(on, in, lines, edited_by::person));
}

result<void> synchronize(work& on, const ap::items::Sync& sync) {
  for (const auto& place : sync.targets()) {
    auto target = editable_at(on.state, place);
    if (!target && target.error().code == errc::not_found)
      return refuse("namespace not exist for " + in_words(place));
    if (!target)
      return done(target);
    const auto commit =
        change_items(on, *target, synced_into(on.state, *target, sync), {},
                     edited_by::person);
    if (!commit)
      return done(commit);
  }
  return {};
}

result<void> bring_cluster(work& on, const ap::Cluster& wanted) {
  if (clusters::get(on.state, key_of(wanted.place())))
    return {};
  return done(make_cluster(on, wanted));
}

result<void> bring_app(work& on, const ap::App& wanted, env_list envs) {
  if (!apps::get(on.state, app_key(wanted.app()))) {
    const auto made = make_app(on, wanted, envs);
    if (made)
      grant_masters(on, wanted.app(), {&wanted.owner_name(), 1});
    return done(made);
  }
  for (const auto& env : envs) {
    ap::Cluster first;
    *first.mutable_place() = place_of(env, wanted.app(), default_cluster);
    MUSTER_TRY(bring_cluster(on, first));
  }
  return {};
}

result<void> fill(work& on, ap::Namespace& in, const Piece& piece) {
  const auto& all = piece.filled().items();
  const std::vector<ap::Item> wanted(all.begin(), all.end());
  return done(change_items(on, in, wanted, {}, edited_by::person));
}

result<void> bring_items(work& on, const Piece& piece, bool covers,
                         Changed& out) {
  const auto& place = piece.filled().place();
  auto in = namespace_at(on.state, place);
  if (!in)
    in = make_namespace(on, place);
  if (!in)
    return done(in);
  if (in->has_link())
    out.add_left(piece.file() + ": the namespace is linked to a Nacos config");
  else if (!covers
           && !items::read(on.state, encode(in->id()), {}, 1).rows.empty())
    out.add_left(
        piece.file()
        + ": the namespace already has items, and conflictAction is ignore");
  else
    return fill(on, *in, piece);
  return {};
}

result<void> bring(work& on, const Import& all, const Piece& piece,
                   Changed& out) {
  if (piece.has_filled())
    return bring_items(on, piece, all.covers(), out);
  if (piece.has_cluster())
    return bring_cluster(on, piece.cluster());
  const std::vector<std::string> envs(all.envs().begin(), all.envs().end());
  if (piece.has_app())
    return bring_app(on, piece.app(), envs);
  const auto& wanted = piece.definition();
  if (definitions::get(on.state, definition_key(wanted.app(), wanted.name())))
    return {};
  return done(make_definition(on, wanted, envs));
}

template <class Take>
result<void> each_piece(const Import& all, Take take) {
  for (const auto& piece : all.pieces())
    if (const auto taken = take(piece); !taken)
      return refuse(piece.file() + ": " + taken.error().message);
  return {};
}

result<void> carry_out(work& on, const Change& what, Changed& out) {
  if (what.has_sync())
    return synchronize(on, what.sync());
  if (what.has_bring())
    return each_piece(what.bring(), [&](const Piece& piece) {
      return bring(on, what.bring(), piece, out);
    });
  auto in = editable_at(on.state, what.place());
  if (!in)
    return done(in);
  if (what.has_put())
    return put_item(on, *in, what.put(), out);
  if (what.has_text())
    return set_text(on, *in, what.text());
  if (what.has_revert())
    return revert(on, *in);
  return erase_item(on, *in, what.erase());
}

result<void> check_import(const Import& all) {
  if (all.pieces_size() > domain::pieces_max)
    return refuse("too many files for one step of an import");
  return {};
}

} // namespace

error item_not_found(const ap::Place& place, const std::string& key) {
  return {errc::not_found,
          "item not found for " + in_words(place) + " itemKey:" + key};
}

result<void> check_sync(const ap::items::Sync& sync) {
  if (sync.targets_size() > domain::targets_max)
    return refuse("syncToNamespaces has more entries than "
                  + std::to_string(domain::targets_max));
  // Even a short item needs space for its stamps and its commit.
  constexpr std::size_t item_bytes = 128;
  const auto each = sync.ByteSizeLong()
                    + item_bytes * static_cast<std::size_t>(sync.items_size());
  if (each * static_cast<std::size_t>(sync.targets_size()) > domain::bytes_max)
    return refuse("too many items for this number of namespaces; synchronize "
                  "fewer namespaces per request");
  return {};
}

std::vector<ap::Item> synced_into(const state_reader& state,
                                  const ap::Namespace& target,
                                  const ap::items::Sync& sync) {
  std::vector<ap::Item> wanted(sync.items().begin(), sync.items().end());
  for (auto& one : wanted)
    if (const auto was = item_in(state, target, one.key()))
      one.set_type(was->type());
  return wanted;
}

result<void> try_import(const state_reader& state,
                        const ap::items::Read::Trial& trial) {
  MUSTER_TRY(check_import(trial.bring()));
  draft_state draft(state);
  work on{draft, 1, trial.by()};
  Changed unused;
  return each_piece(trial.bring(), [&](const Piece& piece) -> result<void> {
    const auto& place = piece.filled().place();
    if (!trial.continues()
        || (piece.has_filled() && namespace_at(draft, place)))
      return bring(on, trial.bring(), piece, unused);
    // The limits can be checked without the rows that earlier pieces will
    // create.
    ap::Namespace to_come;
    to_come.set_id(~on.allocate_id("trial"));
    *to_come.mutable_place() = place;
    return fill(on, to_come, piece);
  });
}

} // namespace muster::model::apollo

namespace muster::model {

result<void> apollo_items_domain::check(const change& update) {
  if (update.what_case() == change::WHAT_NOT_SET || update.by().user().empty()
      || (update.has_put() && update.put().item().key().empty()))
    return apollo::refuse("the item change has no operator or no target");
  if (update.ByteSizeLong() > bytes_max)
    return apollo::refuse("a change of items has at most "
                          + std::to_string(bytes_max) + " bytes");
  return update.has_sync() ? apollo::check_sync(update.sync())
                           : apollo::check_import(update.bring());
}

applied apollo_items_domain::apply(const apply_step& step,
                                   const change& update) {
  changed out;
  return apollo::apply_whole(step, update.by(), out, [&](apollo::work& on) {
    return apollo::carry_out(on, update, out);
  });
}

} // namespace muster::model
