#include <algorithm>
#include <array>

#include "actors/core/model/apollo/settings.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/apis/apollo/structure/details.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"
#include "protocols/apis/apollo/structure/routes.hpp"

namespace muster::apollo::structure {

namespace {

using model::apollo::lower;
using model::apollo::place_of;
using line = st::Shown::Line;

constexpr const char* lacking = "request payload should not be contain empty.";

json::object definition_view(const ap::Definition& row) {
  json::object out{{"name", row.name()},
                   {"appId", row.app()},
                   {"format", row.format()},
                   {"isPublic", row.is_public()},
                   // Apollo does not store this, and always returns true.
                   {"appendNamespacePrefix", true},
                   {"comment", row.comment()}};
  add_stamps(out, row.stamps());
  return out;
}

json::object change_view(const line& one, std::uint64_t namespace_id) {
  json::object out{{"namespaceId", namespace_id},
                   {"isModified", one.state() != line::SAME},
                   {"isDeleted", one.state() == line::DELETED},
                   {"isNewlyAdded", one.state() == line::ADDED}};
  if (one.state() != line::SAME) {
    out["oldValue"] = one.released();
    out["newValue"] =
        one.state() == line::DELETED ? std::string() : one.item().value();
  }
  return out;
}

json::object item_view(const line& one) {
  if (one.state() != line::DELETED)
    return view_of(one.item());
  return {{"key", one.item().key()}, {"value", one.released()}, {"type", 0}};
}

json::object namespace_view(const st::Shown& shown, bool is_extended) {
  auto out = view_of(shown.row(), shown.definition());
  if (!shown.has_definition()) // it was public; this lets the portal delete it
    out["isPublic"] = true;
  json::array items;
  std::uint64_t modified = 0;
  for (const auto& one : shown.lines()) {
    auto item = item_view(one);
    if (is_extended)
      item["extendInfo"] = change_view(one, shown.row().id());
    modified += one.state() != line::SAME ? 1U : 0U;
    items.push_back(std::move(item));
  }
  out["items"] = std::move(items);
  if (is_extended) {
    // Hidden configs are omitted entirely. The ID is repeated here, so that
    // text mode can name a namespace without items.
    json::object more{{"isConfigHidden", false},
                      {"itemModifiedCnt", modified},
                      {"namespaceId", shown.row().id()}};
    if (shown.has_definition())
      more["parentAppId"] = shown.definition().app();
    out["extendInfo"] = std::move(more);
  }
  return out;
}

st::Read question_with_details(call& in, st::Read::Kind kind) {
  auto what = question(in, kind);
  what.set_with_items(in.flag("fillItemDetail", true));
  what.set_with_changes(in.flag("extendInfo", false));
  return what;
}

/// Lists the namespaces that the caller may read.
step list_namespaces(const st::Read& what) {
  return lookup<domain>(what, [is_extended = what.with_changes()](
                                  call& by, const st::Found& found) {
    json::array out;
    for (const auto& shown : found.shown())
      if (by.who.may(right::read, shown.row().place()))
        out.push_back(namespace_view(shown, is_extended));
    return ok(out);
  });
}

step show_one(const st::Read& what) {
  return lookup<domain>(
      what, [is_extended = what.with_changes()](call&, const st::Found& found) {
        return ok(namespace_view(found.shown(0), is_extended));
      });
}

step find_namespaces(call& in) {
  return list_namespaces(question_with_details(in, st::Read::NAMESPACES));
}

step find_namespace(call& in) {
  return show_one(question_with_details(in, st::Read::NAMESPACES));
}

step find_public_one(call& in) {
  return show_one(question_with_details(in, st::Read::PUBLIC_ONE));
}

step find_namesakes(call& in) {
  auto what = question(in, st::Read::NAMESAKES);
  set_window(what, in.paging(10));
  return list_namespaces(what);
}

step tell_failures(call& /*in*/, const st::Changed& done) {
  if (done.failures().empty())
    return ok();
  std::string places;
  std::string causes;
  for (const auto& one : done.failures()) {
    const auto& at = one.place();
    const bool is_first = places.empty();
    places += (is_first ? "" : ", ") + at.env() + "/" + at.cluster() + "/"
              + at.name();
    causes += (is_first ? "" : "; ") + one.cause();
  }
  return fail(errc::invalid_argument, "create namespace failed for: " + places
                                          + " [Cause: " + causes + "]");
}

step create_namespaces(call& in) {
  const auto listed = in.body().items();
  in.require(!listed.empty(), "the body must be a list of namespaces");
  in.require(std::cmp_less_equal(listed.size(), domain::list_max),
             "at most 1000 namespaces can be created at once");
  st::Places wanted;
  for (const auto& one : listed) {
    if (in.fault())
      break;
    auto place = place_of(in.trimmed(one, "env"), in.trimmed(one, "appId"),
                          in.trimmed(one, "clusterName"),
                          in.trimmed(one, "appNamespaceName"));
    in.require(!place.env().empty() && !place.app().empty()
                   && !place.cluster().empty() && !place.name().empty(),
               lacking);
    place.set_env(in.env(place.env()));
    in.need(right::create_namespace, place);
    *wanted.add_places() = std::move(place);
  }
  auto asked = change_by(in);
  *asked.mutable_create_namespaces() = std::move(wanted);
  return propose<domain>(asked, &tell_failures);
}

step find_missing(call& in) {
  return lookup<domain>(question(in, st::Read::MISSING),
                        [](call&, const st::Found& found) {
                          json::array out;
                          for (const auto& row : found.definitions())
                            out.emplace_back(row.name());
                          return ok(out);
                        });
}

step tell_statuses(call& /*in*/, const st::Found& found) {
  json::object out;
  for (const auto& one : found.statuses()) {
    auto& of_env = out[one.place().env()];
    if (of_env.is_null())
      of_env.emplace_object();
    of_env.as_object()[one.place().cluster()] = one.has_unreleased();
  }
  return ok(out);
}

step release_status(call& in) {
  return lookup<domain>(
      question(in, st::Read::SETTINGS), [](call& by, const st::Found& portal) {
        auto what = question(by, st::Read::UNRELEASED);
        what.clear_envs();
        auto chosen = split_comma_list(model::apollo::text_in(
            portal.settings(), "namespace.publish.tips.supported.envs"));
        std::ranges::transform(chosen, chosen.begin(),
                               &model::apollo::env_named);
        for (const auto& env : by.shared.envs)
          if (std::ranges::find(chosen, env) != chosen.end())
            what.add_envs(env);
        return lookup<domain>(what, &tell_statuses);
      });
}

step find_usage(call& in) {
  return lookup<domain>(
      question(in, st::Read::USAGE), [](call&, const st::Found& found) {
        json::array out;
        for (const auto& one : found.usages())
          out.push_back(
              json::object{{"namespaceName", one.place().name()},
                           {"appId", one.place().app()},
                           {"clusterName", one.place().cluster()},
                           {"envName", one.place().env()},
                           {"instanceCount", one.instances()},
                           {"branchInstanceCount", one.branch_instances()},
                           {"linkedNamespaceCount", one.associated()}});
        return ok(out);
      });
}

bool is_format(std::string_view text) {
  return text == "properties"
         || model::apollo::format_of("." + std::string(text)) == text;
}

/// Apollo allows `.txt`.
bool has_suffix(std::string_view name) {
  const auto format = model::apollo::format_of(name);
  return format == "properties" ? lower(name).ends_with(".properties")
                                : format != "txt";
}

step create_definition(call& in) {
  const auto& body = in.body();
  in.require(body.is(common::json_kind::object),
             "app namespace payload can not be empty");
  require_same_app(in);
  ap::Definition wanted;
  wanted.set_app(in.place.app());
  wanted.set_name(in.trimmed(body, "name"));
  wanted.set_is_public(in.flag(body, "isPublic"));
  wanted.set_comment(in.text(body, "comment"));
  const auto format = in.trimmed(body, "format");
  wanted.set_format(lower(format));
  in.require(!wanted.name().empty() && !format.empty(), lacking);
  in.require(wanted.name().size() <= 128,
             "invalid namespace format:at most 128 characters are allowed");
  in.require(model::apollo::is_name(wanted.name())
                 && !has_suffix(wanted.name()),
             "invalid namespace format:Only digits, alphabets and symbol - _ . "
             "(except single .) are allowed & not allowed to end with .json, "
             ".yml, .yaml, .xml, .properties");
  in.require(is_format(wanted.format()), "invalid namespace format:" + format);

  auto asked = change_by(in, in.text(body, "dataChangeCreatedBy"));
  asked.mutable_envs()->Add(in.shared.envs.begin(), in.shared.envs.end());
  auto& making = *asked.mutable_create_definition();
  *making.mutable_definition() = std::move(wanted);
  making.set_takes_prefix(in.flag(body, "appendNamespacePrefix", true));
  making.set_may_be_barred(!in.is_by_consumer()
                           && !in.who.may(right::super_admin, in.place));
  return propose<domain>(asked, [](call&, const st::Changed& done) {
    return ok(definition_view(done.definition()));
  });
}

/// Lists the application's definitions, or all public ones if the path names no
/// application.
step find_definitions(call& in) {
  return lookup<domain>(
      question(in, st::Read::DEFINITIONS),
      [](call& by, const st::Found& found) {
        json::array out;
        for (const auto& row : found.definitions())
          if (by.who.may(right::read, place_of({}, row.app())))
            out.push_back(definition_view(row));
        return ok(out);
      });
}

step find_definition(call& in) {
  return lookup<domain>(question(in, st::Read::DEFINITIONS),
                        [](call&, const st::Found& found) {
                          return ok(definition_view(found.definitions(0)));
                        });
}

using enum http::method;

#define APOLLO_DEFINITION APOLLO_APP "/appnamespaces/{namespaceName}"

constexpr std::array namespace_rows{
    row<create_namespaces, in_operation>(post, APOLLO_V1 "/namespaces"),
    row<find_namespaces, any_caller>(get, APOLLO_CLUSTER "/namespaces"),
    row<find_namespace, right::read>(get, APOLLO_NAMESPACE),
    row<show_details, right::read, audience::people>(get, APOLLO_NAMESPACE
                                                     "/details"),
    row<find_public_one, right::read>(get, APOLLO_NAMESPACE
                                      "/associated-public-namespace"),
    row<change_at_path<&st::Change::mutable_delete_namespace>,
        right::delete_namespace>(del, APOLLO_APP_NAMESPACE),
    row<find_usage, right::read>(get, APOLLO_APP_NAMESPACE "/usage"),
    row<release_status, right::read>(get,
                                     APOLLO_APP "/namespaces/releases/status"),
    row<find_missing, right::read>(get,
                                   APOLLO_APP_CLUSTER "/missing-namespaces"),
    row<change_at_path<&st::Change::mutable_create_missing>,
        right::create_namespace>(post,
                                 APOLLO_APP_CLUSTER "/missing-namespaces"),
    row<find_definitions, any_caller>(get, APOLLO_V1 "/appnamespaces"),
    row<find_definitions, right::read>(get, APOLLO_APP "/appnamespaces"),
    row<create_definition, right::create_namespace>(post, APOLLO_APP
                                                    "/appnamespaces"),
    row<find_definition, right::read>(get, APOLLO_DEFINITION),
    row<change_at_path<&st::Change::mutable_delete_definition>,
        right::delete_namespace>(del, APOLLO_DEFINITION),
    row<find_usage, right::read>(get, APOLLO_DEFINITION "/usage"),
    row<find_namesakes, any_caller>(
        get, APOLLO_V1 "/envs/{env}/appnamespaces/{namespaceName}/instances")};

} // namespace

json::object extended_view(const st::Shown& shown) {
  return namespace_view(shown, true);
}

step show_namespace(call& in, const ap::Place& place) {
  auto what = question_with_details(in, st::Read::NAMESPACES);
  *what.mutable_place() = place;
  return show_one(what);
}

} // namespace muster::apollo::structure

std::span<const muster::common::route> muster::apollo::namespace_routes() {
  return structure::namespace_rows;
}
