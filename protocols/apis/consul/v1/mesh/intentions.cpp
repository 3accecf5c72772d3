// Intentions between services, stored as one config entry per destination.
#include <algorithm>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json_filters.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/base/record_writes.hpp"
#include "protocols/apis/consul/v1/mesh/entries.hpp"
#include "protocols/apis/consul/v1/mesh/entry_reader.hpp"

namespace muster::consul::v1 {

namespace {
namespace intention_api {

constexpr std::string_view any = "*";
constexpr field intention_fields[] = {{"SourceName"},
                                      {"DestinationName"},
                                      {"Action"},
                                      {"Description"},
                                      {"Permissions", as::anything},
                                      {"Meta", as::text_map},
                                      {"*"}};

json::object intention_of(const json::object& entry,
                          const json::object& source) {
  return without_empty(
      {{"ID", string_at(source, "LegacyID")},
       {"Description", string_at(source, "Description")},
       {"SourceNS", "default"},
       {"SourceName", string_at(source, "Name")},
       {"DestinationNS", "default"},
       {"DestinationName", string_at(entry, "Name")},
       {"SourceType", "consul"},
       {"Action", string_at(source, "Action")},
       {"Permissions",
        source.contains("Permissions") ? source.at("Permissions") : nullptr},
       {"Meta", object_at(source, "LegacyMeta")},
       {"Precedence", integer_of(source, "Precedence")},
       {"CreateIndex", index_of(entry, "CreateIndex")},
       {"ModifyIndex", index_of(entry, "ModifyIndex")}});
}

/// Config entries by name.
using entry_map = std::map<std::string_view, const catalog::document*>;

entry_map entries_to(const call& c,
                     std::initializer_list<std::string_view> destinations) {
  entry_map out;
  for (const auto name : destinations)
    if (const auto* one = c.stored->find_document(intentions, name))
      out[one->name] = one;
  return out;
}

entry_map entries_with(const call& c, std::string_view by,
                       std::initializer_list<std::string_view> values) {
  entry_map out;
  for (const auto value : values)
    for (const auto* one : c.stored->documents_with(intentions, by, value))
      out[one->name] = one;
  return out;
}

/// Returns the most specific intentions first.
std::vector<json::object> intentions_in(const entry_map& all) {
  std::vector<json::object> out;
  for (const auto& each : all) {
    const auto entry = shown(*each.second);
    for (const auto& source : objects_of(entry, "Sources"))
      out.push_back(intention_of(entry, source));
  }
  std::ranges::stable_sort(out, {}, [](const json::object& one) {
    return std::pair(-integer_of(one, "Precedence"),
                     string_at(one, "SourceName"));
  });
  return out;
}

std::string required(const call& c, const std::string& parameter) {
  const auto value = c.get(parameter);
  if (value.empty())
    refuse(500, "required query parameter '" + parameter + "' not set");
  return std::string(value.substr(value.rfind('/') + 1)); // behind a namespace
}

bool covers(const json::object& one, std::string_view side,
            std::string_view service) {
  const auto name = string_at(one, side);
  return name == any || name == service;
}

bool may_read(const call& c, const json::object& one) {
  return c.may(action::read, kind::intention, string_at(one, "SourceName"))
         || c.may(action::read, kind::intention,
                  string_at(one, "DestinationName"));
}

reply list(call& c) {
  const auto fits = intention_filter(c);
  entry_map all;
  for (const auto* each : c.stored->documents_of(intentions))
    all[each->name] = each;
  json::array out;
  for (const auto& each : intentions_in(all))
    if (!may_read(c, each))
      c.is_filtered = true;
    else if (fits(each))
      out.push_back(each);
  return answer(out).of_documents(c, intentions);
}

reply match(call& c) {
  const auto by = required(c, "by");
  if (by != "source" && by != "destination")
    refuse(500, "'by' parameter must be one of 'source' or 'destination'");
  required(c, "name");
  json::object out;
  for (const auto name : c.all("name")) {
    c.require(action::read, kind::intention, name);
    json::array found;
    for (const auto& each :
         intentions_in(by == "source" ? entries_with(
                           c, catalog::document_field::source_name, {name, any})
                                      : entries_to(c, {name, any})))
      if (covers(each, by == "source" ? "SourceName" : "DestinationName", name))
        found.push_back(each);
    out[name] = found.empty() ? json::value() : found;
  }
  return answer(out).of_documents(c, intentions);
}

/// Whether each source of one destination is allowed.
using source_verdicts = std::map<std::string, bool, std::less<>>;

/// Parses a large entry only once after each change. Small ones are not cached,
/// so that they do not evict the permissions of tokens.
std::shared_ptr<const source_verdicts>
verdicts_of(const call& c,
            const std::shared_ptr<const catalog::document>& entry) {
  constexpr std::size_t cached_bytes_min = 4'096;
  if (const auto known = entry->derived.load())
    return std::static_pointer_cast<const source_verdicts>(known);
  auto out = std::make_shared<source_verdicts>();
  for (const auto& source : objects_of(shown(*entry), "Sources"))
    out->emplace(string_at(source, "Name"),
                 string_at(source, "Action") == "allow");
  if (entry->record.body().size() >= cached_bytes_min)
    c.stored->keep_derived(entry, out);
  return out;
}

/// An exact destination takes precedence over an exact source.
std::optional<bool> verdict_for(const call& c, std::string_view source,
                                std::string_view destination) {
  for (const auto to : {destination, any}) {
    const auto entry =
        c.stored->documents().find(groups::document_key(intentions, to));
    if (!entry)
      continue;
    const auto verdicts = verdicts_of(c, entry);
    for (const auto from : {source, any})
      if (const auto found = verdicts->find(from); found != verdicts->end())
        return found->second;
  }
  return std::nullopt;
}

reply check(call& c) {
  const auto source = required(c, "source");
  const auto destination = required(c, "destination");
  c.require(action::read, kind::service, destination);
  const bool by_default =
      !c.at.acl_enabled || c.at.otherwise == acl::default_policy::allow;
  return answer(
      {{"Allowed", verdict_for(c, source, destination).value_or(by_default)}});
}

/// Finds an intention by the ID in the path, or else by the parameters. Consul
/// reports a malformed ID with 400 on reads and with 500 on writes.
json::object named_intention(const call& c, unsigned malformed_status = 500) {
  const auto source = c.name.empty() ? required(c, "source") : "";
  const auto destination = c.name.empty() ? required(c, "destination") : "";
  for (auto& each : intentions_in(
           c.name.empty()
               ? entries_to(c, {destination})
               : entries_with(c, catalog::document_field::source_id, {c.name})))
    if (c.name.empty()
            ? string_at(each, "SourceName") == source
                  && string_at(each, "DestinationName") == destination
            : string_at(each, "ID") == c.name) {
      if (!may_read(c, each)) // the usual text would name its services
        refuse(403, "Permission denied");
      return std::move(each);
    }
  if (!c.name.empty() && !uuid_fault(c.name).empty())
    refuse(malformed_status,
           "failed intention lookup: index error: UUID must be 36 characters");
  refuse(404, "Intention not found");
}

reply get(call& c) {
  return answer(named_intention(c, 400));
}

json::object source_of(const json::object& given, std::string_view name,
                       std::string_view id) {
  return without_empty(
      {{"Name", name},
       {"Action", string_at(given, "Action")},
       {"Description", string_at(given, "Description")},
       {"Permissions", given.contains("Permissions")
                           ? read_entry(given.at("Permissions"), "[]permission")
                           : nullptr},
       {"LegacyID", id},
       {"LegacyMeta", object_at(given, "Meta")}});
}

/// Sets the source's type and precedence. If it is invalid, returns the part of
/// the error that follows the source's place in its entry.
std::string settle_source(json::object& one, std::string_view destination) {
  static constexpr const char* no_action =
      ".Action must be set to 'allow' or 'deny'";
  const auto has_action = [](const json::object& of) {
    return string_at(of, "Action") == "allow"
           || string_at(of, "Action") == "deny";
  };
  const auto name = string_at(one, "Name");
  if (name.empty())
    return ".Name is required";
  const auto permissions = objects_of(one, "Permissions");
  if (permissions.empty() && !has_action(one))
    return no_action;
  if (!permissions.empty() && !string_at(one, "Action").empty())
    return ".Action must be omitted if Permissions are specified";
  for (std::size_t at = 0; at < permissions.size(); ++at)
    if (!has_action(permissions[at]))
      return ".Permissions[" + std::to_string(at) + ']' + no_action;
  one["Type"] = "consul";
  // As in Consul, an exact destination outranks an exact source.
  one["Precedence"] = (destination == any ? 6 : 9) - (name == any ? 1 : 0);
  return {};
}

/// Removes one source from a destination's entry and adds another. Both are
/// optional. If the path has an ID, that is the ID of the source `gone`.
reply replace(const call& c, const std::string& destination,
              const std::string& gone, std::optional<json::object> added,
              reply said) {
  if (destination.empty())
    refuse(500, "DestinationName must be set");
  c.require(action::write, kind::intention, destination);
  pb::ConsulWrite write;
  auto& what = *write.mutable_intention();
  what.set_destination(destination);
  what.set_removed_name(gone);
  what.set_removed_id(std::string(c.name));
  what.set_bytes_max(record_bytes_max);
  if (added) {
    if (const auto fault = settle_source(*added, destination); !fault.empty()) {
      const auto place = std::ranges::count_if(
          intentions_in(entries_to(c, {destination})), [&](const auto& one) {
            return string_at(one, "SourceName") != gone;
          });
      refuse(500, "Sources[" + std::to_string(place) + ']' + fault);
    }
    what.set_added(json::serialize(*added));
    what.set_empty_entry(stored_body(c, intentions, destination,
                                     {{"Kind", intentions_kind},
                                      {"Name", destination},
                                      {"Sources", json::array()}}));
  }
  return after(checked(c, std::move(write)), std::move(said));
}

reply put_exact(call& c) {
  const auto source = required(c, "source");
  return replace(c, required(c, "destination"), source,
                 source_of(read_body(c, intention_fields), source, {}),
                 flag_reply(true));
}

reply erase_exact(call& c) {
  const auto source = required(c, "source");
  return replace(c, required(c, "destination"), source, {}, flag_reply(true));
}

reply create(call& c) {
  const auto given = read_body(c, intention_fields);
  const auto id = generate_uuid();
  return replace(c, string_at(given, "DestinationName"), {},
                 source_of(given, string_at(given, "SourceName"), id),
                 answer({{"ID", id}}));
}

reply update(call& c) {
  const auto given = read_body(c, intention_fields);
  const auto was = named_intention(c);
  if (string_at(given, "DestinationName") != string_at(was, "DestinationName"))
    refuse(500, "Cannot modify Destination partition/namespace/name for an "
                "intention once it exists.");
  return replace(c, string_at(was, "DestinationName"),
                 string_at(was, "SourceName"),
                 source_of(given, string_at(given, "SourceName"), c.name),
                 answer({{"ID", c.name}}));
}

reply erase(call& c) {
  const auto was = named_intention(c);
  return replace(c, string_at(was, "DestinationName"),
                 string_at(was, "SourceName"), {}, flag_reply(true));
}

constexpr auto read = reads(kind::intention);
constexpr auto write = writes(kind::intention);
constexpr endpoint table[] = {
    {"GET", "/v1/connect/intentions", list, read, blocks},
    {"POST", "/v1/connect/intentions", create, write},
    {"GET", "/v1/connect/intentions/match", match, read, blocks | discovers},
    {"GET", "/v1/connect/intentions/check", check, reads(kind::service)},
    {"GET", "/v1/connect/intentions/exact", get, read},
    {"PUT", "/v1/connect/intentions/exact", put_exact, write},
    {"DELETE", "/v1/connect/intentions/exact", erase_exact, write},
    {"GET", "/v1/connect/intentions/{id}", get, read},
    {"PUT", "/v1/connect/intentions/{id}", update, write},
    {"DELETE", "/v1/connect/intentions/{id}", erase, write},
};

} // namespace intention_api
} // namespace

endpoint_list intention_endpoints() {
  return intention_api::table;
}

void normalize_intentions(json::object& entry) {
  auto sources = objects_of(entry, "Sources");
  if (sources.empty())
    refuse(500, "At least one source is required");
  std::set<std::string> names;
  for (auto& one : sources) {
    const auto place = "Sources[" + std::to_string(names.size()) + ']';
    const auto name = string_at(one, "Name");
    if (!names.insert(name).second)
      refuse(500, place + " defines " + quote(name) + " more than once");
    if (const auto fault =
            intention_api::settle_source(one, string_at(entry, "Name"));
        !fault.empty())
      refuse(500, place + fault);
  }
  entry["Sources"] = json::array(sources.begin(), sources.end());
}

} // namespace muster::consul::v1
