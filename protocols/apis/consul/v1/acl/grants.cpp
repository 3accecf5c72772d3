#include "protocols/apis/consul/v1/acl/grants.hpp"

#include <algorithm>
#include <set>

#include "protocols/apis/consul/v1/base/record_writes.hpp"

namespace muster::consul::v1 {

namespace {

struct linked {
  std::string_view list, sort;
};
constexpr linked links[] = {{"Policies", acl_policies}, {"Roles", acl_roles}};

void settle_links(const call& c, json::object& of, const linked& to) {
  json::array out;
  std::set<std::string> seen;
  for (const auto& link : objects_of(of, to.list)) {
    auto id = string_at(link, "ID");
    if (id.empty()) {
      const auto name = string_at(link, "Name");
      const auto found = find_acl_named(c, to.sort, name);
      if (!found)
        refuse(500, "No such ACL " + acl_word(to.sort) + " with name "
                        + quote(name));
      id = string_at(*found, "ID");
    }
    if (seen.insert(id).second)
      out.push_back(json::object{{"ID", id}});
  }
  of[to.list] = std::move(out);
}

void check_identities(const json::object& of, const std::string& what,
                      const std::string& holder) {
  for (const auto& one : objects_of(of, what + "Identities")) {
    const auto name = string_at(one, what + "Name");
    if (name.empty())
      refuse(500, what + " identity is missing the " + groups::lower(what)
                      + " name field on this " + holder);
    if (!is_made_of(name, "-_") || name != groups::lower(name))
      refuse(500, what + " identity " + quote(name)
                      + " has an invalid name. Only lowercase alphanumeric "
                        "characters, '-' and '_' are allowed");
    if (what == "Node" && string_at(one, "Datacenter").empty())
      refuse(500,
             "Node identity is missing the datacenter field on this " + holder);
  }
}

} // namespace

void resolve_grants(const call& c, json::object& of,
                    const std::string& holder) {
  for (const auto& each : links)
    settle_links(c, of, each);
  check_identities(of, "Service", holder);
  check_identities(of, "Node", holder);
  for (const auto& one : objects_of(of, "TemplatedPolicies"))
    synthetic_policy(string_at(one, "TemplateName"),
                     string_at(one, {"TemplateVariables", "Name"}));
  of = without_empty(std::move(of));
  of.emplace("Description", "");
}

json::object with_links(const call& c, json::object object) {
  for (const auto& to : links) {
    json::array now;
    for (const auto& link : objects_of(object, to.list))
      if (const auto found = find_acl(c, to.sort, string_at(link, "ID")))
        now.push_back({{"ID", found->at("ID")}, {"Name", found->at("Name")}});
    if (now.empty())
      object.stable_erase(to.list);
    else
      object[to.list] = std::move(now);
  }
  return object;
}

bool has_grant(const json::object& object, std::string_view list,
               std::string_view name, std::string_view requested) {
  return requested.empty()
         || std::ranges::any_of(objects_of(object, list),
                                [&](const auto& each) {
                                  return string_at(each, name) == requested;
                                });
}

reply acl_resource::show(const call& c,
                         const std::optional<json::object>& object) const {
  if (!object)
    refuse(404,
           "Requested " + acl_word(sort) + " does not exist: ACL not found");
  return answer(with_links(c, *object))
      .of_documents(c, sort)
      .when(wait_end::other_body);
}

reply acl_resource::erase(const call& c) const {
  return after(checked(c, erase_of(sort, c.name)), flag_reply(true));
}

reply acl_resource::store(const call& c, const std::string& id,
                          json::object object) const {
  return after(
      checked(c, put_of(c, sort, id, std::move(object), !c.name.empty())),
      [*this, id](call& next) { return show(next, find_acl(next, sort, id)); });
}

std::string acl_resource::identify(const call& c, json::object& object,
                                   const std::string& title) const {
  if (const auto given = string_at(object, "ID");
      !given.empty() && given != c.name)
    refuse(400, c.name.empty() ? "Cannot specify the ID when creating a new "
                                     + acl_word(sort)
                               : title + " ID in URL and payload do not match");
  auto id = c.name.empty() ? generate_uuid() : std::string(c.name);
  object["ID"] = id;
  return id;
}

} // namespace muster::consul::v1
