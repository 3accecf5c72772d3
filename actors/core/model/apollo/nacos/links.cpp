#include "actors/core/model/apollo/nacos/links.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/publishing.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model::apollo {

namespace {

using links_domain = apollo_nacos_domain;
/// Keyed like the namespaces. A row is valid only while its namespace is
/// linked.
using followed_rows = table<link_position_table, nx::Followed>;

std::string name_of(const ap::Link& config) {
  return config.namespace_id() + "/" + config.group() + "/" + config.data_id();
}

nx::Linked linked_of(const state_reader& state, ap::Namespace row) {
  nx::Linked out;
  *out.mutable_followed() =
      followed_rows::get(state, key_of(row.place())).value_or(nx::Followed{});
  *out.mutable_row() = std::move(row);
  return out;
}

void tell_of_links(work& on) {
  on.state.put(links_domain::link_events_table, "links",
               encode(on.allocate_id("link")));
}

result<void> release_version(work& on, ap::Namespace& row,
                             const nx::Version& version) {
  std::vector<ap::Item> wanted;
  for (const auto& one : version.values()) {
    wanted.emplace_back().set_key(one.key());
    wanted.back().set_value(one.value());
  }
  MUSTER_TRY(set_items(on, row, wanted, edited_by::copying));
  MUSTER_TRY(
      publish(on, row, version.values(), "from Nacos", "md5 " + version.md5()));
  return {};
}

/// Returns the reason why the version was not released, or "" on success.
std::string try_release(work& on, ap::Namespace row,
                        const nx::Version& version) {
  if (version.md5().empty())
    return "the config was deleted";
  if (!version.problem().empty())
    return version.problem();
  draft_state draft(on.state);
  work trial{draft, on.time_ms, on.by};
  if (auto done = release_version(trial, row, version); !done)
    return std::move(done.error().message);
  const auto violation = changes::find_violation(on.state, draft);
  set_held(on, row.place(), violation);
  if (violation)
    return violation->message;
  draft.write_to(on.state);
  return {};
}

result<void> define_public(work& on, const nx::Change::MakeLink& wanted) {
  const auto& place = wanted.place();
  const auto format = format_of(place.name());
  if (const auto known = definitions::get(
          on.state, definition_key(place.app(), place.name()))) {
    if (!known->is_public() || known->format() != format)
      return refuse(known->name() + " already exists and is not a public "
                    + "namespace of the format " + std::string(format));
    return {};
  }
  ap::Definition kind;
  kind.set_app(place.app());
  kind.set_name(place.name());
  kind.set_format(std::string(format));
  kind.set_is_public(true);
  const std::vector<std::string> envs(wanted.envs().begin(),
                                      wanted.envs().end());
  MUSTER_TRY(make_definition(on, std::move(kind), envs));
  return {};
}

bool has_room_for_link(const state_reader& state) {
  return read_page(state, namespace_index::id, encode("link"), {},
                   links_domain::links_max)
             .rows.size()
         < links_domain::links_max;
}

bool is_used(const state_reader& state, const ap::Namespace& row) {
  return row.release() != 0 || !row.branch().empty()
         || !items::read(state, encode(row.id()), {}, 1).rows.empty();
}

/// `record` is a config's record or a row of its history.
template <class Record>
nx::Version version_of(const ap::Link& config, Record record,
                       std::uint64_t revision) {
  nx::Version out;
  out.set_revision(revision);
  out.set_md5(record.md5());
  out.set_type(record.type());
  if (config.data_id().starts_with("cipher-")
      || !record.encrypted_data_key().empty())
    out.set_problem("the config is encrypted, and Apollo's clients cannot "
                    "decrypt it");
  else if (record.content().size() > namespace_bytes_max)
    out.set_problem("the config has more than "
                    + std::to_string(namespace_bytes_max) + " bytes");
  else
    out.set_content(std::move(*record.mutable_content()));
  return out;
}

/// A history row holds the content that was valid until the change it records.
std::vector<nx::Version> replaced_since(const state_reader& state,
                                        const ap::Link& config,
                                        std::uint64_t revision) {
  const auto ids_per_index = make_id(partition_id{0}, log_index{1});
  std::vector<nx::Version> out;
  int rows = 0;
  std::size_t bytes = 0;
  const auto take = [&](std::string_view /*key*/, std::string_view raw) {
    auto row = history_table::parse(raw);
    const auto changed_at = row.nid() / ids_per_index;
    if (changed_at <= revision + 1)
      return false;
    if (row.op() != "I" && row.gray_name().empty() && row.source_nid() == 0)
      out.push_back(version_of(config, std::move(row), changed_at - 1));
    bytes += raw.size();
    return ++rows < links_domain::versions_max
           && bytes < links_domain::versions_bytes_max;
  };
  scan_prefix(state, history_table::id, model::key_of(nacos_key(config)), take);
  std::ranges::reverse(out);
  return out;
}

} // namespace

result<nx::Linked> make_link(work& on, const nx::Change::MakeLink& requested) {
  MUSTER_TRY(define_public(on, requested));
  auto row = namespace_at(on.state, requested.place());
  if (!row)
    row = make_namespace(on, requested.place());
  MUSTER_TRY(row);
  if (row->has_link()) {
    if (to_bytes(row->link()) != to_bytes(requested.config()))
      return refuse("this namespace is already linked to "
                    + name_of(row->link()) + "; remove that link first");
    return linked_of(on.state, std::move(*row));
  }
  if (is_used(on.state, *row))
    return refuse("this namespace has items, releases or a branch of its own: "
                  "delete it first, or choose another name");
  if (!has_room_for_link(on.state))
    return refuse("there are " + std::to_string(links_domain::links_max)
                  + " links already, which is the limit; remove one first");
  *row->mutable_link() = requested.config();
  on.stamp(*row->mutable_stamps());
  put(on, *row);
  MUSTER_TRY(release_version(on, *row, requested.first()));
  nx::Followed first;
  first.set_revision(requested.first().revision());
  first.set_md5(requested.first().md5());
  followed_rows::put(on.state, key_of(row->place()), first);
  tell_of_links(on);
  return linked_of(on.state, std::move(*row));
}

result<void> remove_link(work& on, const ap::Place& place) {
  const auto row = namespaces::get(on.state, key_of(place));
  if (!row || !row->has_link())
    return fail(errc::not_found, "link not found for " + in_words(place));
  erase_namespace(on, *row);
  followed_rows::erase(on.state, key_of(place));
  tell_of_links(on);
  MUSTER_TRY(make_namespace(on, row->place()));
  return {};
}

result<nx::Linked> follow_link(work& on, const nx::Change::Follow& next) {
  auto row = row_by<namespaces, namespace_index>(
      on.state, encode("id", next.namespace_id()));
  if (!row || !row->has_link())
    return fail(errc::not_found, "there is no such link");
  auto link = linked_of(on.state, std::move(*row));
  auto& followed = *link.mutable_followed();
  const auto& version = next.version();
  // A deletion carries the revision of the last version that was seen.
  if (version.revision() < followed.revision()
      || (version.revision() == followed.revision() && !version.md5().empty()))
    return link;
  if (version.md5() != followed.md5())
    followed.set_problem(try_release(on, link.row(), version));
  followed.set_revision(version.revision());
  followed.set_md5(version.md5());
  followed_rows::put(on.state, key_of(link.row().place()), followed);
  return link;
}

void follow_refused_again(work& on, const ap::Place& below) {
  nx::Found found;
  list_links(on.state, below, found);
  for (auto& link : *found.mutable_links()) {
    auto& followed = *link.mutable_followed();
    if (!policies::is_violation_text(followed.problem())
        || followed.md5().empty())
      continue;
    followed.set_revision(followed.revision() - 1);
    followed.clear_md5();
    followed_rows::put(on.state, key_of(link.row().place()), followed);
    tell_of_links(on);
  }
}

void list_links(const state_reader& state, const ap::Place& below,
                nx::Found& into) {
  const auto prefix =
      encode("link") + (below.app().empty() ? std::string() : key_of(below));
  auto all = namespaces::read_by<namespace_index>(state, prefix, {},
                                                  links_domain::links_max);
  for (auto& [_, row] : all.rows)
    *into.add_links() = linked_of(state, std::move(row));
}

void list_versions(const state_reader& state, const nx::Read::Versions& query,
                   nx::Found& into) {
  const auto key = model::key_of(nacos_key(query.config()));
  auto revision = query.after().revision();
  auto md5 = query.after().md5();
  auto now = config_table::get(state, key);
  if (now && manager_of(state, key) == &apollo_manager) {
    auto& mirrored = *into.add_versions();
    mirrored.set_revision(now->revision());
    mirrored.set_md5(now->md5());
    return mirrored.set_problem("the config shows a release of Apollo itself");
  }
  if (query.has_after())
    for (auto& old : replaced_since(state, query.config(), revision)) {
      revision = old.revision();
      if (std::exchange(md5, old.md5()) != old.md5())
        *into.add_versions() = std::move(old);
    }
  if (!now) {
    if (!md5.empty())
      into.add_versions()->set_revision(revision);
  } else if (const auto changed_at = now->revision(); changed_at > revision) {
    *into.add_versions() =
        version_of(query.config(), std::move(*now), changed_at);
  }
}

} // namespace muster::model::apollo
