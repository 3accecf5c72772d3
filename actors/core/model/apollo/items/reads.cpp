#include <algorithm>
#include <utility>

#include "actors/core/model/apollo/items/changes.hpp"
#include "actors/core/model/apollo/settings.hpp"

namespace muster::model::apollo {

namespace {

using domain = apollo_items_domain;
using ap::items::Found;
using ap::items::Read;

void show_items(const state_reader& state, const ap::Namespace& in,
                const Read::Page& page, Found& out) {
  auto all = items_of(state, in.id());
  out.set_total(all.size());
  for (auto at = page.skip(); at < all.size() && at - page.skip() < page.size();
       ++at)
    *out.add_items() = std::move(all[at]);
}

result<void> show_branch(const state_reader& state, const ap::Namespace& of,
                         const std::string& name, Found& out) {
  auto place = of.place();
  place.set_cluster(name);
  const auto branch = namespace_at(state, place);
  // Otherwise a caller who may read only this cluster could see another one.
  if (!branch || (branch->id() != of.id() && lower(name) != lower(of.branch())))
    return fail(errc::not_found, "namespace not found for " + in_words(place));
  for (auto& one : items_of(state, branch->id()))
    *out.add_items() = std::move(one);
  return {};
}

bool changes_key(std::string_view raw, const std::string& key) {
  if (!raw.contains(key))
    return false;
  const auto commit = commits::parse(raw);
  const auto is_it = [&](const ap::Item& one) { return one.key() == key; };
  return std::ranges::any_of(commit.created(), is_it)
         || std::ranges::any_of(commit.deleted(), is_it)
         || std::ranges::any_of(commit.updated(), is_it,
                                &ap::Commit::Update::is);
}

result<void> show_commits(const state_reader& state, const ap::Namespace& in,
                          const Read::Page& page, Found& out) {
  constexpr std::size_t passed_max = std::size_t{64} << 20U;
  std::size_t passed = 0;
  std::size_t shown = 0;
  auto skip = page.skip();
  scan_prefix(state, commits::id, encode(in.id()),
              [&](std::string_view /*key*/, std::string_view raw) {
                const bool counts =
                    page.key().empty() || changes_key(raw, page.key());
                if (counts && skip == 0) {
                  *out.add_commits() = commits::parse(raw);
                  shown += raw.size();
                } else {
                  skip -= counts ? 1U : 0U;
                  passed += raw.size();
                }
                return std::cmp_less(out.commits_size(), page.size())
                       && shown <= domain::bytes_max && passed <= passed_max;
              });
  if (shown > domain::bytes_max)
    return refuse(
        "these commits are too large for one page; reduce the size parameter");
  if (passed > passed_max)
    return refuse("this page is more than 64 MiB deep in the commit history; "
                  "request an earlier page");
  return {};
}

void show_lock(const state_reader& state, const ap::Namespace& in, Found& out) {
  const auto& env = in.place().env();
  if (flag_in(settings_of(state, env), "namespace.lock.switch"))
    out.set_locked_by(in.locked_by());
  out.set_allows_emergency(allows_emergencies(state, env));
}

result<void> compare(const state_reader& state, const ap::items::Sync& sync,
                     Found& out) {
  MUSTER_TRY(check_sync(sync));
  for (const auto& place : sync.targets()) {
    auto& difference = *out.add_differences();
    *difference.mutable_target() = place;
    const auto target = namespace_at(state, place);
    difference.set_is_missing(!target);
    if (!target)
      continue;
    auto& changes = *difference.mutable_changes();
    changes = difference_of(items_of(state, target->id()),
                            synced_into(state, *target, sync));
    for (auto& update : *changes.mutable_updated())
      update.clear_was();
  }
  return {};
}

/// Returns the number of bytes read.
std::size_t take_namespace(const state_reader& state, const ap::Namespace& row,
                           const Read::Walk& walk, Found& out) {
  const auto in_key = lower(walk.in_key());
  const auto in_value = lower(walk.in_value());
  const bool searches = !in_key.empty() || !in_value.empty();
  if (!searches && !row.parent_cluster().empty())
    return 0;
  ap::items::Filled filled;
  std::size_t bytes = 0;
  for (auto& one : items_of(state, row.id())) {
    bytes += one.ByteSizeLong();
    if (!searches
        || (lower(one.key()).contains(in_key)
            && lower(one.value()).contains(in_value)))
      *filled.add_items() = std::move(one);
  }
  if (!searches || filled.items_size() > 0) {
    *filled.mutable_place() = row.place();
    *out.add_pieces()->mutable_filled() = std::move(filled);
  }
  return bytes;
}

/// Reads only about 1 MiB, because other queries and changes wait meanwhile.
template <class Table, class Take>
void walk_over(const state_reader& state, const Read& what, Found& out,
               Take take) {
  constexpr std::size_t rows_max = 500;
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  const auto prefix =
      what.place().app().empty() ? std::string() : key_of(what.place());
  auto page = Table::read(state, prefix, what.walk().from(), rows_max);
  out.set_next(page.next);
  std::size_t bytes = 0;
  for (const auto& [key, row] : page.rows) {
    if (bytes > bytes_max)
      return out.set_next(key);
    bytes += take(row);
  }
}

result<void> walk_on(const state_reader& state, const Read& what, Found& out) {
  const auto& walk = what.walk();
  const auto is_asked = [&](const ap::Place& place) {
    return std::ranges::find(walk.envs(), place.env()) != walk.envs().end();
  };
  if (walk.table() == Read::Walk::APPS)
    walk_over<apps>(state, what, out, [&](const ap::App& row) {
      return (*out.add_pieces()->mutable_app() = row).ByteSizeLong();
    });
  else if (walk.table() == Read::Walk::DEFINITIONS)
    walk_over<definitions>(state, what, out, [&](const ap::Definition& row) {
      return (*out.add_pieces()->mutable_definition() = row).ByteSizeLong();
    });
  else if (walk.table() == Read::Walk::CLUSTERS)
    walk_over<clusters>(state, what, out, [&](const ap::Cluster& row) {
      if (is_asked(row.place()))
        *out.add_pieces()->mutable_cluster() = row;
      return row.ByteSizeLong();
    });
  else
    walk_over<namespaces>(state, what, out, [&](const ap::Namespace& row) {
      return is_asked(row.place()) ? take_namespace(state, row, walk, out) : 0;
    });
  const auto hits_max = number_in(settings_of(state, ""),
                                  "apollo.portal.search.perEnvMaxResults", 0);
  out.set_hits_max(hits_max > 0 ? static_cast<std::uint64_t>(hits_max) : 200);
  if (!what.place().cluster().empty()
      && !clusters::get(state, key_of(what.place())))
    return refuse(
        "The app does not exist in the specified environment and cluster.");
  return {};
}

result<void> look_up(const state_reader& state, const Read& what, Found& out) {
  if (what.has_compare())
    return compare(state, what.compare(), out);
  if (what.has_walk())
    return walk_on(state, what, out);
  if (what.has_trial())
    return try_import(state, what.trial());
  const auto in = namespace_at(state, what.place());
  MUSTER_TRY(in);
  *out.mutable_place() = in->place();
  if (what.has_commits())
    return show_commits(state, *in, what.commits(), out);
  if (what.what_case() == Read::kBranch)
    return show_branch(state, *in, what.branch(), out);
  if (what.has_items())
    show_items(state, *in, what.items(), out);
  else if (what.has_lock())
    show_lock(state, *in, out);
  else if (auto one = items::get(state, encode(in->id(), what.item())))
    *out.add_items() = std::move(*one);
  else
    return std::unexpected(item_not_found(what.place(), what.item()));
  return {};
}

} // namespace

} // namespace muster::model::apollo

namespace muster::model {

void apollo_items_domain::query(const state_reader& state, const read& request,
                                found& output) {
  if (const auto seen = apollo::look_up(state, request, output); !seen) {
    output.Clear();
    output.set_refusal(seen.error().message);
    output.set_is_not_found(seen.error().code == errc::not_found);
  }
}

} // namespace muster::model
