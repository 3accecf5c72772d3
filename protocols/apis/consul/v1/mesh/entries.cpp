#include "protocols/apis/consul/v1/mesh/entries.hpp"

#include <algorithm>

#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json_filters.hpp"
#include "protocols/apis/consul/v1/mesh/entry_defaults.hpp"
#include "protocols/apis/consul/v1/mesh/entry_reader.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"

namespace muster::consul::v1 {

namespace {
namespace entry_api {

struct entry_kind {
  std::string_view name;
  kind read_as, written_as;
};
constexpr entry_kind kinds[] = {
    {"service-defaults", kind::service, kind::service},
    {"proxy-defaults", kind::mesh, kind::mesh},
    {"service-router", kind::service, kind::service},
    {"service-splitter", kind::service, kind::service},
    {"service-resolver", kind::service, kind::service},
    {"ingress-gateway", kind::service, kind::mesh},
    {"terminating-gateway", kind::service, kind::mesh},
    {intentions_kind, kind::intention, kind::intention},
    {"mesh", kind::mesh, kind::mesh},
    {"exported-services", kind::mesh, kind::mesh},
    {"sameness-group", kind::mesh, kind::mesh},
    {"api-gateway", kind::service, kind::mesh},
    {"bound-api-gateway", kind::service, kind::mesh},
    {"inline-certificate", kind::mesh, kind::mesh},
    {"file-system-certificate", kind::mesh, kind::mesh},
    {"http-route", kind::mesh, kind::mesh},
    {"tcp-route", kind::mesh, kind::mesh},
    {"jwt-provider", kind::mesh, kind::mesh},
};

const entry_kind& kind_named(std::string_view name, unsigned status,
                             std::string_view prefix = {}) {
  const auto* const found = std::ranges::find(kinds, name, &entry_kind::name);
  if (found == std::end(kinds))
    refuse(status, std::string(prefix)
                       + "invalid config entry kind: " + std::string(name));
  return *found;
}

std::string_view thing(kind of, std::string_view name) {
  return acl::has_names(of) ? name : std::string_view{};
}

reply put(call& c) {
  static constexpr field head_fields[] = {{"Kind"}, {"*"}};
  const auto given = parse_body(c.body, entry_failed);
  const auto head = read_object(given, head_fields, entry_failed);
  if (!head.contains("Kind"))
    refuse(400,
           std::string(entry_failed)
               + "Payload does not contain a kind/Kind key at the top level");
  const auto& of = kind_named(string_at(head, "Kind"), 400, entry_failed);
  json::object entry = read_entry(given, of.name).get_object();
  require_default_namespace(c, string_at(entry, "Namespace"));
  entry["Kind"] = of.name; // overrides any other spelling of the key
  entry["Protocol"] = groups::lower(string_at(entry, "Protocol"));
  entry.stable_erase("Hash");
  const bool has_defaults = entry.contains("Defaults");
  entry = without_empty(std::move(entry));
  if (has_defaults) // clients distinguish empty from absent
    entry.emplace("Defaults", json::object());
  if (of.name == "proxy-defaults")
    entry.emplace("Name", "global");
  const auto name = of.name == "mesh" ? "mesh" : string_at(entry, "Name");
  if (of.name == "proxy-defaults" && name != "global")
    refuse(500,
           "invalid name (" + quote(name) + R"(), only "global" is supported)");
  if (name.empty())
    refuse(500, "Name is required");
  c.require(action::write, of.written_as, thing(of.written_as, name));
  if (of.name.ends_with("-defaults"))
    for (const auto* always : {"TransparentProxy", "MeshGateway", "Expose"})
      entry.emplace(always, json::object());
  if (of.name == intentions_kind)
    normalize_intentions(entry);
  if (!cas_holds(c, entries_of(of.name), name))
    return flag_reply(false);
  return after(edit(c).put(entries_of(of.name), name, entry).with_cas().take(),
               flag_reply(true));
}

/// Returns the kind and the name.
std::pair<std::string_view, std::string_view> read_path(const call& c) {
  const auto first = c.name.substr(0, c.name.find('/'));
  return {first, c.name.substr(std::min(first.size() + 1, c.name.size()))};
}

json::object show(const catalog::document& one) {
  auto out = shown(one);
  add_entry_defaults(out);
  out["Hash"] = std::hash<std::string>{}(one.record.body());
  return out;
}

reply list(call& c, std::span<const entry_kind> wanted) {
  const auto fits = entry_filter(c);
  json::array all;
  auto out = json_reply({});
  for (const auto& of : wanted) {
    for (const auto* each : c.stored->documents_of(entries_of(of.name)))
      if (c.shows(of.read_as, thing(of.read_as, each->own_name())))
        if (auto one = show(*each); fits(one))
          all.push_back(std::move(one));
    out = reply(std::move(out).of_documents(c, entries_of(of.name)));
  }
  out.body = json::serialize(all);
  return out;
}

reply get(call& c) {
  const auto [word, name] = read_path(c);
  if (word.empty())
    return list(c, kinds);
  const auto& of = kind_named(word, 500);
  if (name.empty())
    return list(c, {&of, 1});
  c.require(action::read, of.read_as, thing(of.read_as, name));
  const auto* one = c.stored->find_document(entries_of(word), name);
  return (one ? answer(show(*one))
              : text_reply("Config entry not found for " + quote(word) + " / "
                               + quote(name),
                           404))
      .of_documents(c, entries_of(word))
      .when(wait_end::other_body);
}

reply erase(call& c) {
  const auto [word, name] = read_path(c);
  if (name.empty())
    refuse(404, "Must provide both a kind and name to delete");
  const auto& of = kind_named(word, 400);
  c.require(action::write, of.written_as, thing(of.written_as, name));
  if (!cas_holds(c, entries_of(word), name))
    return flag_reply(false);
  return after(edit(c).erase(entries_of(word), name).with_cas().take(),
               json_reply(c.has("cas") ? "true" : "{}"));
}

constexpr endpoint table[] = {
    {"PUT", "/v1/config", put, writes(kind::service), scoped,
     "stored; keys and types are checked, but not what the values mean"},
    {"GET", "/v1/config/{entry...}", get, reads(kind::service), blocks | scoped,
     "filters see `Name`, `Meta`, `Protocol` and the modes"},
    {"DELETE", "/v1/config/{entry...}", erase, writes(kind::service), scoped},
};

} // namespace entry_api
} // namespace

endpoint_list config_endpoints() {
  return entry_api::table;
}

std::string entries_of(std::string_view entry_kind) {
  return "config:" + std::string(entry_kind);
}

} // namespace muster::consul::v1
