#include "protocols/apis/apollo/nacos/routes.hpp"

#include <array>
#include <utility>

#include "protocols/apis/apollo/nacos/calls.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"

namespace muster::apollo {

namespace {
namespace link_api {

using domain = model::apollo_nacos_domain;
using model::apollo::format_of;
using model::apollo::lower;
using model::apollo::nacos_type;

constexpr std::string_view properties_suffix = ".properties";

json::object link_view(const nx::Linked& link) {
  const auto& row = link.row();
  json::object out{{"env", row.place().env()},
                   {"appId", row.place().app()},
                   {"namespaceName", row.place().name()},
                   {"format", format_of(row.place().name())},
                   {"namespaceId", row.link().namespace_id()},
                   {"group", row.link().group()},
                   {"dataId", row.link().data_id()},
                   {"releaseId", row.release()}};
  if (!link.followed().problem().empty())
    out["problem"] = link.followed().problem();
  add_stamps(out, row.stamps());
  return out;
}

/// The default cluster holds the link, because the others fall back to it.
ap::Place linked_place(const call& in) {
  auto place = in.place;
  place.set_cluster(model::apollo::default_cluster);
  if (lower(place.name()).ends_with(properties_suffix))
    place.mutable_name()->resize(place.name().size()
                                 - properties_suffix.size());
  return place;
}

ap::Link config_in(call& in) {
  const auto member = [&in](std::string_view name, std::string_view usual) {
    auto text = in.text(in.body(), name);
    return text.empty() ? std::string(usual) : text;
  };
  ap::Link config;
  config.set_namespace_id(member("namespaceId", public_namespace));
  config.set_group(member("group", default_group));
  config.set_data_id(member("dataId", {}));
  in.require(!config.data_id().empty(), "dataId should not be null or empty");
  for (const char* other : {"tenant", "namespace", "groupName"})
    in.require(in.text(in.body(), other).empty(),
               "specify the Nacos config with namespaceId, group and dataId");
  return config;
}

/// Checks against the Nacos accounts. They do not include consumers, and the
/// scope of a user's token applies only to Apollo.
void need_to_read(call& in, const ap::Link& config) {
  if (!in.shared.auth.open)
    return;
  const auto resource = config.namespace_id() + ":" + config.group()
                        + ":config/" + config.data_id();
  auto reader = in.who.caller;
  if (const auto accounts = in.node.accounts(); !access::may_everything(reader))
    reader.who = accounts ? accounts->find(in.who.name) : nullptr;
  if (in.who.is != api_caller::kind::user
      || !reader.may(access::action::read, resource))
    in.refuse(
        {errc::permission_denied, "Access is denied: only a user who may read "
                                      + resource + " in Nacos can link it"});
}

/// Returns the format from the config's suffix or else its type, or "".
std::string_view format_in_nacos(const ap::Link& config,
                                 const nx::Version& version) {
  const auto named = nacos_type(format_of(config.data_id()));
  if (named != "properties"
      || lower(config.data_id()).ends_with(properties_suffix))
    return named == "text" ? std::string_view{} : named;
  for (const std::string_view type : {"properties", "yaml", "json", "xml"})
    if (lower(version.type()) == type)
      return type;
  return {};
}

/// Any text parses as properties, so a wrong name would go unnoticed.
result<void> check_format(const nx::Change::MakeLink& link,
                          const nx::Version& version) {
  const auto ours = format_of(link.place().name());
  const auto theirs = format_in_nacos(link.config(), version);
  if (ours == "txt" || theirs.empty() || theirs == nacos_type(ours))
    return {};
  return fail(errc::invalid_argument,
              "the config is " + std::string(theirs) + ", but the name "
                  + link.place().name() + " stands for " + std::string(ours)
                  + "; the suffix of the namespace name must match the format");
}

step answer_link(call& /*in*/, const nx::Changed& done) {
  return ok(link_view(done.link()));
}

awaitable<step> link_present(call& in, nx::Change what) {
  auto& link = *what.mutable_link();
  nx::Read::Versions present;
  *present.mutable_config() = link.config();
  auto found = co_await read_versions(in.node, std::move(present));
  MUSTER_CO_TRY(found);
  if (found->versions().empty())
    co_return fail(errc::not_found,
                   "Nacos has no config " + link.config().data_id()
                       + " in the group " + link.config().group()
                       + " of the namespace " + link.config().namespace_id());
  MUSTER_CO_TRY(check_format(link, found->versions(0)));
  auto first = co_await as_release(in.node, link.config(),
                                   std::move(*found->mutable_versions(0)),
                                   link.place().name());
  MUSTER_CO_TRY(first);
  if (!first->problem().empty())
    co_return fail(errc::invalid_argument, first->problem());
  *link.mutable_first() = std::move(*first);
  co_return propose<domain>(what, &answer_link);
}

step put_link(call& in) {
  nx::Change what;
  auto& link = *what.mutable_link();
  *link.mutable_place() = linked_place(in);
  in.need(right::create_namespace, link.place());
  *link.mutable_config() = config_in(in);
  need_to_read(in, link.config());
  *what.mutable_by() = in.author(in.text(in.body(), "dataChangeCreatedBy"));
  link.mutable_envs()->Add(in.shared.envs.begin(), in.shared.envs.end());
  return step::later([what](call& same) { return link_present(same, what); });
}

step delete_link(call& in) {
  nx::Change what;
  *what.mutable_unlink() = linked_place(in);
  in.need(right::delete_namespace, what.unlink());
  *what.mutable_by() = in.author();
  return propose<domain>(what);
}

step list_links(call& in) {
  nx::Read what;
  *what.mutable_links() = in.place;
  return ask<domain>(what, [](call&, const nx::Found& found) {
    return ok(views_of(found.links(), link_view));
  });
}

#define APOLLO_LINKS APOLLO_V1 "/envs/{env}/apps/{appId}/nacos-links"

constexpr std::array rows{
    row<list_links, right::read>(http::method::get, APOLLO_LINKS),
    row<put_link, in_operation>(http::method::put,
                                APOLLO_LINKS "/{namespaceName}"),
    row<delete_link, in_operation>(http::method::del,
                                   APOLLO_LINKS "/{namespaceName}"),
};

} // namespace link_api
} // namespace

std::span<const common::route> link_routes() {
  return link_api::rows;
}

} // namespace muster::apollo
