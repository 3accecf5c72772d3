#include <algorithm>
#include <utility>

#include "actors/core/model/apollo/items.hpp"
#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/bridge/apollo/adapter.hpp"
#include "protocols/apis/bridge/apollo/release.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::bridge::releases {

namespace {

namespace mg = ap::migration;
namespace st = ap::structure;
using frontend::consistency;
using model::apollo::default_cluster;
using model::apollo::place_of;
using items_domain = model::apollo_items_domain;
using migration_domain = model::apollo_migration_domain;
using releases_domain = model::apollo_releases_domain;
using structure_domain = model::apollo_structure_domain;

/// The creator of an access key that stands in for Apollo's unknown ones.
constexpr const char* placeholder_author = "bridge placeholder";

ap::Author author(const std::string& user) {
  ap::Author out;
  out.set_user(user);
  out.set_is_bridge(true);
  out.set_nonce(accounts::random_number<std::uint64_t>());
  return out;
}

ap::Stamps stamps_of(const std::string& user) {
  ap::Stamps out;
  out.set_created_by(user);
  out.set_created_ms(to_unix_ms(system_clock().wall()));
  out.set_modified_by(user);
  out.set_modified_ms(out.created_ms());
  return out;
}

ap::AccessKey placeholder_key() {
  ap::AccessKey key;
  key.set_secret(accounts::random_letters("0123456789abcdef", 32));
  key.set_is_enabled(true);
  *key.mutable_stamps() = stamps_of(placeholder_author);
  return key;
}

bool is_enforced(const ap::AccessKey& key) {
  return key.is_enabled() && !key.only_observes();
}

/// As in Apollo, a namespace whose definition was deleted counts as public.
bool is_public(const st::Shown& space) {
  return !space.has_definition() || space.definition().is_public();
}

/// For a gray branch, it is the place of its namespace.
ap::Place main_place(const ap::Namespace& row) {
  auto place = row.place();
  if (!row.parent_cluster().empty())
    place.set_cluster(row.parent_cluster());
  return place;
}

std::string key_of(const ap::Namespace& row) {
  return row.parent_cluster().empty()
             ? entry_key(row.place())
             : entry_key(main_place(row), row.place().cluster());
}

std::string digest_of(const entry_store::optional_value& value) {
  return value ? value->digest() : std::string();
}

std::unexpected<error> changed_meanwhile() {
  return fail(errc::aborted, "the namespace was just changed in Muster");
}

/// Muster's releases. Each write takes several commands, of which only the last
/// changes what clients get. A write that was interrupted can be repeated.
class release_store final : public entry_store {
public:
  release_store(const frontend::store& store, std::string bridge_id)
      : store_(store), user_("bridge/" + std::move(bridge_id)) {}

  async<entry_listing> list(std::string scope) override {
    const auto env = model::apollo::env_named(scope);
    const ap::Place everywhere;
    const auto apps = co_await find(st::Read::APPS, everywhere);
    MUSTER_CO_TRY(apps);
    entry_listing listing;
    for (const auto& app : apps->apps()) {
      const auto place = place_of(env, app.app());
      const auto done = co_await list_app(place, listing);
      MUSTER_CO_TRY(done);
    }
    const auto keys =
        co_await find(st::Read::KEYS, everywhere, consistency::local);
    MUSTER_CO_TRY(keys);
    for (const auto& key : keys->keys())
      if (key.place().env() == env && is_enforced(key)
          && key.stamps().created_by() == placeholder_author)
        listing.problems[key.place().app()] =
            "its clients get 401 from Muster, because Apollo does not reveal "
            "whether it has access keys; run `musterctl migrate --from URL "
            "--env ENV` to copy them, "
            "or disable the placeholder key if it has none";
    co_return listing;
  }

  async<optional_value> read(std::string scope, std::string key) override {
    const auto place = parse_key(scope, key);
    MUSTER_CO_TRY(place);
    const auto space = co_await find_namespace(*place);
    MUSTER_CO_TRY(space);
    co_return co_await read_value(*space);
  }

  async<void> write(std::string scope, std::string key, optional_value value,
                    optional_value expected) override {
    const auto place = parse_key(scope, key);
    MUSTER_CO_TRY(place);
    const auto space = co_await find_namespace(*place);
    MUSTER_CO_TRY(space);
    const auto current = co_await read_value(*space);
    MUSTER_CO_TRY(current);
    if (digest_of(*current) != digest_of(expected))
      co_return changed_meanwhile();
    if (!value)
      co_return co_await remove(*space);
    // A version that was kept as a conflict has only its values.
    const bool is_conflict = value->description().empty();
    result<details> wanted;
    const json_reader reader = [&](const common::json_value& root) {
      if (is_conflict)
        wanted = details_of_content(root);
      else
        wanted = parse_details(root);
      return result<void>();
    };
    const auto& text = is_conflict ? value->content() : value->description();
    auto done = co_await read_json(text, reader);
    MUSTER_CO_TRY(done);
    MUSTER_CO_TRY(wanted);
    if (!is_conflict) {
      wanted->release.mutable_place()->set_env(place->env());
      done = co_await prepare(*wanted, *space);
      MUSTER_CO_TRY(done);
    }
    co_return co_await publish(*place, *wanted, space->row().release());
  }

private:
  /// These queries refuse only what does not exist, so a refusal has no rows.
  async<st::Found> find(st::Read::Kind kind, const ap::Place& place,
                        consistency level = consistency::linearizable) const {
    st::Read query;
    query.set_kind(kind);
    *query.mutable_place() = place;
    if (kind == st::Read::APPS && !place.app().empty())
      query.add_names(place.app());
    query.set_with_items(!place.name().empty());
    return store_.read<structure_domain>(query, level);
  }

  /// The result has no row if the namespace does not exist.
  async<st::Shown> find_namespace(const ap::Place& place) const {
    auto found = co_await find(st::Read::NAMESPACES, place);
    MUSTER_CO_TRY(found);
    if (found->shown().empty())
      co_return st::Shown();
    co_return std::move(*found->mutable_shown(0));
  }

  async<optional_value> read_value(const st::Shown& space) const {
    if (space.row().release() == 0)
      co_return optional_value();
    releases_domain::read query;
    *query.mutable_place() = space.row().place();
    query.mutable_by_id()->add_ids(space.row().release());
    const auto found =
        co_await store_.read<releases_domain>(query, consistency::local);
    MUSTER_CO_TRY(found);
    if (found->releases().empty())
      co_return changed_meanwhile();
    co_return optional_value(to_value(found->releases(0), is_public(space)));
  }

  async<void> list_app(const ap::Place& app, entry_listing& into) const {
    const auto found =
        co_await find(st::Read::NAMESPACES, app, consistency::local);
    MUSTER_CO_TRY(found);
    for (const auto& space : found->shown()) {
      if (space.row().has_link()) {
        into.skipped[key_of(space.row())] =
            "it is linked to a Nacos config in Muster";
      } else if (space.row().release() != 0) {
        const auto value = co_await read_value(space);
        MUSTER_CO_TRY(value);
        into.digests[key_of(space.row())] = digest_of(*value);
      }
    }
    co_return result<void>();
  }

  template <class Domain>
  async<void> apply(const typename Domain::change& change) const {
    const auto done = co_await store_.write<Domain>(change);
    if (!done && done.error().code == errc::not_found)
      co_return changed_meanwhile();
    MUSTER_CO_TRY(done);
    co_return result<void>();
  }

  /// A later `musterctl migrate` may replace what was written this way.
  async<void> migrate(const mg::Change& change) const {
    const auto done = co_await store_.write<migration_domain>(change);
    const auto answer = frontend::decode_outcome<mg::Answer>(done);
    MUSTER_CO_TRY(answer);
    for (const auto& verdict : answer->verdicts())
      if (verdict.kind() == mg::Verdict::REFUSED)
        co_return fail(errc::invalid_argument, verdict.reason());
    co_return result<void>();
  }

  /// Unlike an import, this grants no role to a user with the owner's name.
  async<void> create_app(const std::string& env, const ap::App& app) const {
    const auto place = place_of(env, app.app());
    const auto found = co_await find(st::Read::APPS, place);
    MUSTER_CO_TRY(found);
    if (!found->apps().empty())
      co_return result<void>();
    mg::Change change;
    change.set_env(env);
    change.set_overwrites(true);
    auto& row = *change.add_units()->mutable_app() = app;
    *row.mutable_stamps() = stamps_of(user_);
    auto& definition = *change.add_units()->mutable_definition();
    definition.set_app(app.app());
    definition.set_name(model::apollo::default_namespace);
    definition.set_format("properties");
    definition.set_comment("default app namespace");
    *definition.mutable_stamps() = row.stamps();
    co_return co_await migrate(change);
  }

  /// Gives an unprotected application Apollo's access keys. If these are
  /// unknown and it is new in the environment, it gets a placeholder key.
  async<void> protect(const details& wanted) const {
    const auto& place = wanted.release.place();
    const auto app = place_of(place.env(), place.app());
    mg::Change change;
    change.set_env(app.env());
    change.set_overwrites(true);
    auto& unit = *change.add_units()->mutable_keys();
    unit.set_app(app.app());
    if (wanted.access_keys) {
      for (const auto& key : *wanted.access_keys)
        *(*unit.add_keys() = key).mutable_stamps() = stamps_of(user_);
    } else {
      const auto found = co_await find(st::Read::CLUSTERS, app);
      MUSTER_CO_TRY(found);
      if (found->clusters().empty())
        *unit.add_keys() = placeholder_key();
    }
    if (std::ranges::none_of(unit.keys(), is_enforced))
      co_return result<void>();
    const auto present = co_await find(st::Read::KEYS, app);
    MUSTER_CO_TRY(present);
    if (std::ranges::any_of(present->keys(), is_enforced))
      co_return result<void>();
    co_return co_await migrate(change);
  }

  /// Prefers the owner that Muster knows to the one that was inferred.
  async<ap::Definition> choose_definition(const details& wanted) const {
    if (!wanted.definition.is_public())
      co_return wanted.definition;
    const ap::Place everywhere;
    const auto found = co_await find(st::Read::DEFINITIONS, everywhere);
    MUSTER_CO_TRY(found);
    const auto name = ascii::lower(wanted.definition.name());
    for (const auto& known : found->definitions()) {
      if (ascii::lower(known.name()) != name)
        continue;
      if (std::ranges::count(wanted.sharing_apps, ascii::lower(known.app()))
          != 0)
        co_return known;
      co_return fail(errc::invalid_argument,
                     "its owner in Muster, " + known.app()
                         + ", does not have this public namespace in Apollo; "
                           "delete or associate it in Muster");
    }
    if (wanted.definition.app().empty())
      co_return fail(
          errc::invalid_argument,
          "the owner of this public namespace is not known; create "
          "it in Muster, or run `musterctl migrate --from URL --env ENV`");
    co_return wanted.definition;
  }

  async<void> create_namespace(const details& wanted) const {
    const auto definition = co_await choose_definition(wanted);
    MUSTER_CO_TRY(definition);
    const auto& place = wanted.release.place();
    items_domain::change change;
    *change.mutable_by() = author(user_);
    auto& batch = *change.mutable_bring();
    batch.add_envs(place.env());
    *batch.add_pieces()->mutable_cluster()->mutable_place() =
        place_of(place.env(), place.app(), default_cluster);
    *batch.add_pieces()->mutable_cluster()->mutable_place() =
        place_of(place.env(), place.app(), place.cluster());
    *batch.add_pieces()->mutable_definition() = *definition;
    *batch.add_pieces()->mutable_filled()->mutable_place() = place;
    for (auto& piece : *batch.mutable_pieces())
      piece.set_file(place.name());
    co_return co_await apply<items_domain>(change);
  }

  /// Creates what is missing. Access keys come before any content.
  async<void> prepare(const details& wanted, const st::Shown& space) const {
    const auto& place = wanted.release.place();
    for (const auto& app : wanted.apps) {
      const auto created = co_await create_app(place.env(), app);
      MUSTER_CO_TRY(created);
    }
    auto done = co_await protect(wanted);
    if (done && !space.has_row())
      done = co_await create_namespace(wanted);
    co_return done;
  }

  async<void> set_items(const st::Shown& space, const details& wanted,
                        const std::string& editor) const {
    items_domain::change change;
    *change.mutable_by() = author(editor);
    *change.mutable_place() = space.row().place();
    change.mutable_text()->mutable_lines()->Add(wanted.items.begin(),
                                                wanted.items.end());
    auto done = co_await apply<items_domain>(change);
    if (model::apollo::format_of(change.place().name()) == "properties")
      co_return done;
    // In the other formats, a text does not remove items.
    for (const auto& line : space.lines()) {
      const auto& key = line.item().key();
      if (done && !key.empty()
          && std::ranges::count(wanted.items, key, &ap::Item::key) == 0) {
        change.set_erase(key);
        done = co_await apply<items_domain>(change);
      }
    }
    co_return done;
  }

  async<void> publish(const ap::Place& place, const details& wanted,
                      std::uint64_t expected_release) const {
    const auto space = co_await find_namespace(place);
    MUSTER_CO_TRY(space);
    if (!space->has_row())
      co_return fail(errc::invalid_argument,
                     "the namespace does not exist in Muster");
    if (space->row().release() != expected_release)
      co_return changed_meanwhile();
    if (!wanted.definition.name().empty()
        && wanted.definition.is_public() != is_public(*space))
      co_return fail(errc::invalid_argument,
                     "the namespace is public on one side and private on the "
                     "other; delete its app namespace in Muster");
    // Only the holder of a lock may edit, and a migration copies locks.
    const auto& holder = space->row().locked_by();
    const auto& editor = holder.empty() ? user_ : holder;
    const auto edited = co_await set_items(*space, wanted, editor);
    MUSTER_CO_TRY(edited);
    const auto& release = wanted.release;
    const auto& publisher = release.stamps().created_by();
    releases_domain::change change;
    *change.mutable_by() = author(publisher.empty() ? user_ : publisher);
    *change.mutable_place() = place;
    auto& note = *change.mutable_publish()->mutable_note();
    note.set_title(release.title().empty() ? user_ : release.title());
    note.set_comment(release.comment());
    note.set_is_emergency(change.by().user() == editor);
    co_return co_await apply<releases_domain>(change);
  }

  async<void> remove(const st::Shown& space) const {
    const auto& row = space.row();
    if (row.release() == 0)
      co_return result<void>();
    if (!row.parent_cluster().empty()) {
      releases_domain::change change;
      *change.mutable_by() = author(user_);
      *change.mutable_place() = main_place(row);
      change.set_branch(row.place().cluster());
      change.mutable_drop_branch();
      co_return co_await apply<releases_domain>(change);
    }
    const auto app = place_of({}, row.place().app());
    const auto all = co_await find(st::Read::NAMESPACES, app);
    MUSTER_CO_TRY(all);
    const auto change = removal_of(space, *all);
    co_return co_await apply<structure_domain>(change);
  }

  /// A cluster or a private definition is deleted with its last namespace.
  st::Change removal_of(const st::Shown& space, const st::Found& of_app) const {
    const auto& place = space.row().place();
    bool keeps_cluster = place.cluster() == default_cluster;
    bool keeps_definition =
        is_public(space) || place.name() == model::apollo::default_namespace;
    for (const auto& shown : of_app.shown()) {
      if (shown.row().id() == space.row().id())
        continue;
      const auto& other = shown.row().place();
      if (other.env() == place.env() && other.cluster() == place.cluster())
        keeps_cluster = true;
      if (ascii::lower(other.name()) == ascii::lower(place.name()))
        keeps_definition = true;
    }
    st::Change change;
    *change.mutable_by() = author(user_);
    if (!keeps_definition)
      *change.mutable_delete_definition() = place;
    else if (!keeps_cluster)
      *change.mutable_delete_cluster() = place;
    else
      *change.mutable_delete_namespace() = place;
    return change;
  }

  frontend::store store_;
  std::string user_;
};

std::unique_ptr<entry_store> open_store(const frontend::store& partition_zero,
                                        std::string bridge_id) {
  return std::make_unique<release_store>(partition_zero, std::move(bridge_id));
}

result<void> check_environment(const std::string& name,
                               const std::vector<std::string>& environments) {
  if (std::ranges::count(environments, name) == 0)
    return fail(errc::invalid_argument,
                "Muster does not serve the environment " + name
                    + "; set apollo.enabled and apollo.envs");
  return {};
}

} // namespace

} // namespace muster::bridge::releases

namespace muster::bridge {

constinit const system_kind apollo_kind{
    .connect = &make_apollo,
    .normalize_scope = &model::apollo::env_named,
    .check_scope = &releases::check_environment,
    .open_local = &releases::open_store,
    .parallel_copies = 1, // namespaces share their applications and clusters
    .has_services = false,
    .is_one_way = true};

} // namespace muster::bridge
