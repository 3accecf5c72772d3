#include "protocols/apis/consul/v1/services/queries.hpp"

#include <algorithm>
#include <random>

#include <re2/re2.h>

#include "actors/core/base/text.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/base/record_writes.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"
#include "protocols/base/filter/expression.hpp"

namespace muster::consul::v1 {

namespace {
namespace query_api {

constexpr auto queries = prepared_queries;
constexpr std::string_view not_applied = "raft apply failed: ";
constexpr std::size_t regexp_length_max = 1'024;

constexpr field template_fields[] = {
    {"Type"}, {"Regexp"}, {"RemoveEmptyTags", as::flag}};
constexpr field failover_fields[] = {{"NearestN", as::integer},
                                     {"Datacenters", as::texts},
                                     {"Targets", as::anything}};
constexpr field wanted_fields[] = {{"Service"},
                                   {"SamenessGroup"},
                                   {"Failover", as::object, failover_fields},
                                   {"OnlyPassing", as::flag},
                                   {"IgnoreCheckIDs", as::texts},
                                   {"Near"},
                                   {"Tags", as::texts},
                                   {"NodeMeta", as::text_map},
                                   {"ServiceMeta", as::text_map},
                                   {"Connect", as::flag},
                                   {"Peer"}};
constexpr field dns_fields[] = {{"TTL"}};
constexpr field query_fields[] = {{"ID"},
                                  {"Name"},
                                  {"Session"},
                                  {"Token"},
                                  {"Template", as::object, template_fields},
                                  {"Service", as::object, wanted_fields},
                                  {"DNS", as::object, dns_fields},
                                  {"CreateIndex", as::index},
                                  {"ModifyIndex", as::index}};

bool is_template(const json::object& query) {
  return !string_at(query, {"Template", "Type"}).empty();
}

/// A query without a name is accessible to anyone who has its ID.
bool has_name(const json::object& query) {
  return !string_at(query, "Name").empty() || is_template(query);
}

/// Interpolates a template's strings for the requested name.
class renderer {
public:
  renderer(const json::object& query, std::string_view name)
      : name_(name), prefix_(string_at(query, "Name")) {
    const RE2 pattern(string_at(query, {"Template", "Regexp"}), RE2::Quiet);
    if (!pattern.ok())
      fault("Bad Regexp: " + pattern.error());
    matches_.resize(static_cast<std::size_t>(pattern.NumberOfCapturingGroups())
                    + 1);
    if (!pattern.Match(name_, 0, name_.size(), RE2::UNANCHORED, matches_.data(),
                       static_cast<int>(matches_.size())))
      matches_.clear();
  }

  void render(json::value& one) const {
    if (auto* members = one.if_object()) {
      for (auto& each : *members)
        render(each.value());
    } else if (auto* elements = one.if_array()) {
      for (auto& each : *elements)
        render(each);
    } else if (one.is_string()) {
      const auto text = interpolate(
          one.get_string(), [this](auto name) { return value_of(name); });
      if (!text)
        fault(text.error().message);
      one = *text;
    }
  }

  [[noreturn]] static void fault(const std::string& why) {
    refuse(500, std::string(not_applied) + "failed compiling template: " + why);
  }

private:
  std::optional<std::string> value_of(std::string_view variable) const {
    constexpr std::string_view match = "match(";
    if (variable == "name.full")
      return name_;
    if (variable == "name.prefix")
      return prefix_;
    if (variable == "name.suffix")
      return name_.substr(prefix_.size());
    if (variable == "agent.segment")
      return "";
    if (!variable.starts_with(match) || !variable.ends_with(')'))
      return std::nullopt;
    const auto at = parse_number<std::size_t>(
        variable.substr(match.size(), variable.size() - match.size() - 1));
    return at && *at < matches_.size() ? std::string(matches_[*at]) : "";
  }

  const std::string name_, prefix_;
  std::vector<re2::StringPiece> matches_;
};

json::object rendered(json::object query, std::string_view name) {
  renderer(query, name).render(query["Service"]);
  if (flag_at(query, {"Template", "RemoveEmptyTags"})) {
    auto tags = strings_at(query, {"Service", "Tags"});
    std::erase(tags, "");
    query["Service"].as_object()["Tags"] =
        json::array(tags.begin(), tags.end());
  }
  return query;
}

/// The expression is compiled and run for each lookup, also from DNS.
void limit_regexp(const json::object& query) {
  const auto text = string_at(query, {"Template", "Regexp"});
  limit_length("Template.Regexp", text, regexp_length_max);
  if (RE2(text, RE2::Quiet).ProgramSize() > filter::pattern_size_max)
    renderer::fault("Bad Regexp: expression too large");
}

void validate(const json::object& query) {
  const auto invalid = [](const std::string& why) {
    refuse(500, "Invalid prepared query: " + why);
  };
  const auto& wanted = object_at(query, "Service");
  if (!has_name(query) && string_at(query, "Session").empty())
    invalid("Must be bound to a session");
  if (string_at(query, "Token") == hidden)
    invalid("Bad Token '<hidden>', it looks like a query definition with a "
            "redacted token was submitted");
  if (string_at(wanted, "Service").empty())
    invalid("Must provide a Service name to query");
  if (const auto n = integer_of(object_at(wanted, "Failover"), "NearestN");
      n < 0)
    invalid("Bad NearestN '" + std::to_string(n) + "', must be >= 0");
  if (const auto text = string_at(query, {"DNS", "TTL"}); !text.empty())
    if (const auto ttl = read_duration(text); !ttl || ttl->count() < 0)
      invalid("Bad DNS TTL '" + text
              + "': " + (ttl ? "must be >= 0" : ttl.error().message));
  const auto name = string_at(query, "Name");
  limit_length("Query name", name);
  if (is_template(query))
    limit_regexp(query);
  if (const auto type = string_at(query, {"Template", "Type"});
      type == "name_prefix_match")
    rendered(query, name);
  else if (!type.empty())
    renderer::fault("Bad Template.Type '" + type + "'");
}

/// Returns the name that the permission was checked for, if the query has one.
std::optional<std::string> require_write(const call& c,
                                         const json::object& query) {
  if (!has_name(query)) {
    c.count_as_checked(); // its ID is the credential
    return std::nullopt;
  }
  c.require(action::write, kind::query, string_at(query, "Name"));
  return string_at(query, "Name");
}

std::optional<std::string> require_changeable(const call& c) {
  const auto was = find_document(c, queries, c.name);
  if (!was)
    refuse(500, "Cannot modify non-existent prepared query: '"
                    + std::string(c.name) + "'");
  return require_write(c, *was);
}

/// A query without a name needs no permission, so only the check of its session
/// against the snapshot keeps anonymous callers from filling the log.
pb::ConsulWrite read_query(const call& c, std::string_view id, bool is_update) {
  auto query = completed(read_body(c, query_fields), query_fields);
  query["ID"] = id;
  require_write(c, query);
  validate(query);
  return put_of(c, queries, id, std::move(query), is_update);
}

reply create(call& c) {
  const auto id = generate_uuid();
  return after(checked(c, read_query(c, id, false)), answer({{"ID", id}}));
}

reply update(call& c) {
  const auto name = require_changeable(c);
  auto write = read_query(c, c.name, true);
  if (name)
    write.mutable_put()->set_authorized_name(*name);
  return after(checked(c, std::move(write)), text_reply());
}

reply erase(call& c) {
  auto write = erase_of(queries, c.name);
  if (const auto name = require_changeable(c))
    write.mutable_erase()->set_authorized_name(*name);
  return after(checked(c, std::move(write)), text_reply());
}

json::object for_reader(const call& c, json::object query) {
  if (has_name(query))
    c.require(action::read, kind::query, string_at(query, "Name"));
  else
    c.count_as_checked(); // its ID is the credential
  if (!string_at(query, "Token").empty() && !c.may(action::write, kind::acl))
    query["Token"] = hidden;
  return query;
}

reply list(call& c) {
  json::array out;
  for (const auto& each : all_documents(c, queries))
    if (has_name(each) ? c.shows(kind::query, string_at(each, "Name"))
                       : c.may(action::write, kind::acl))
      out.push_back(for_reader(c, each));
  return answer(out).of_documents(c, queries);
}

reply not_found(const call& c) {
  return text_reply("Query not found", 404)
      .of_documents(c, queries)
      .when(wait_end::at_once);
}

reply get(call& c) {
  if (!uuid_fault(c.name).empty())
    refuse(500, "failed prepared query lookup: index error: UUID must be 36 "
                "characters");
  const auto one = find_document(c, queries, c.name);
  if (!one)
    return not_found(c);
  return answer(json::array(1, for_reader(c, *one))).of_documents(c, queries);
}

reply at_once(const call& c, json::object body) {
  auto out = answer(with_query_meta(c, std::move(body)));
  out.index = 1;
  return std::move(out).when(wait_end::at_once);
}

reply explain(call& c) {
  const auto one = find_query(c, c.name);
  if (!one)
    return not_found(c);
  json::object out;
  out["Query"] = for_reader(c, *one);
  return at_once(c, std::move(out));
}

reply execute(call& c) {
  const auto limit = parse_number<int>(c.get("limit"));
  if (!limit && !c.get("limit").empty())
    refuse(500, "Bad limit: strconv.Atoi: parsing " + quote(c.get("limit"))
                    + ": invalid syntax");
  const auto query = find_query(c, c.name);
  if (!query)
    return not_found(c);
  auto [found, failovers] = run_query(c, *query, c.get("near"));
  if (limit > 0 && std::ssize(found) > *limit)
    found.resize(static_cast<std::size_t>(*limit));
  json::array nodes;
  for (const auto* each : found)
    nodes.push_back(parse_object(written(
        [&](json_out& out) { write_health(out, *each, c.datacenter()); })));
  return at_once(c, {{"Service", string_at(*query, {"Service", "Service"})},
                     {"Nodes", nodes},
                     {"DNS", object_at(*query, "DNS")},
                     {"Datacenter", c.datacenter()},
                     {"PeerName", ""},
                     {"Failovers", failovers}});
}

bool fits(const json::object& wanted, const catalog::instance& one) {
  const auto ignored = strings_at(wanted, "IgnoreCheckIDs");
  const auto least = flag_at(wanted, "OnlyPassing") ? pb::CheckRecord::PASSING
                                                    : pb::CheckRecord::WARNING;
  for (const auto* each : checks_of(one))
    if (each->status() < least && std::ranges::count(ignored, each->id()) == 0)
      return false;
  for (const auto& tag : strings_at(wanted, "Tags"))
    if (const bool is_unwanted = tag.starts_with('!');
        has_tag(*one.what, tag.substr(is_unwanted ? 1 : 0)) == is_unwanted)
      return false;
  const auto has_all = [&](const auto& meta, std::string_view name) {
    return std::ranges::all_of(pairs_of(wanted, name), [&](const auto& pair) {
      return meta.contains(pair.first) && meta.at(pair.first) == pair.second;
    });
  };
  return has_all(one.on->record->meta(), "NodeMeta")
         && has_all(one.what->meta(), "ServiceMeta")
         && string_at(wanted, "Peer").empty();
}

/// The nearest ones and then the named ones, without unknown or repeated ones.
std::vector<remote_ptr> failover_targets(const call& c,
                                         const json::object& failover) {
  if (failover.empty())
    return {};
  auto out = other_datacenters(c);
  const auto nearest =
      std::max<std::int64_t>(integer_of(failover, "NearestN"), 0);
  out.resize(std::min(out.size(), static_cast<std::size_t>(nearest)));
  auto names = strings_at(failover, "Datacenters");
  for (const auto& target : objects_of(failover, "Targets"))
    names.push_back(string_at(target, "Datacenter"));
  for (const auto& name : names)
    if (auto known = find_datacenter(c, name);
        known && std::ranges::count(out, name, [](const remote_ptr& one) {
                   return one->name;
                 }) == 0)
      out.push_back(std::move(known));
  return out;
}

constexpr auto read = reads(kind::query);
constexpr auto write = writes(kind::query);
constexpr unsigned asks = blocks | discovers;
constexpr endpoint table[] = {
    {"GET", "/v1/query", list, read, asks},
    {"POST", "/v1/query", create, write},
    {"GET", "/v1/query/{id}", get, read, asks | index_on_errors},
    {"PUT", "/v1/query/{id}", update, write},
    {"DELETE", "/v1/query/{id}", erase, write},
    {"GET", "/v1/query/{name}/execute", execute, reads(kind::service), asks,
     "fails over to the services that linked datacenters export"},
    {"GET", "/v1/query/{name}/explain", explain, read, asks},
};

} // namespace query_api
} // namespace

endpoint_list query_endpoints() {
  return query_api::table;
}

std::optional<json::object> find_query(const call& c, std::string_view name) {
  const auto wanted = groups::lower(name);
  if (auto one = find_document(c, query_api::queries, wanted);
      one && !query_api::is_template(*one))
    return one;
  if (const auto named = c.stored->documents_with(
          query_api::queries, catalog::document_field::name, name);
      !named.empty())
    return shown(*named.front());
  const auto* best = c.stored->longest_prefix(
      query_api::queries, catalog::document_field::template_name, name);
  return best ? std::optional(query_api::rendered(shown(*best), name))
              : std::nullopt;
}

query_result run_query(call& c, const json::object& query,
                       std::string_view near) {
  auto by = c;
  if (const auto secret = string_at(query, "Token");
      c.at.acl_enabled && !secret.empty())
    by.who = resolve_token(c, secret);
  if (c.at.acl_enabled && !by.who)
    refuse(403, "ACL not found");
  const auto& wanted = object_at(query, "Service");
  const auto look = [&] {
    auto all =
        instances_of(by, string_at(wanted, "Service"),
                     flag_at(wanted, "Connect") || c.get("connect") == "true");
    std::erase_if(
        all, [&](const auto* one) { return !query_api::fits(wanted, *one); });
    return all;
  };
  query_result out{look()};
  if (out.found.empty())
    for (const auto& other :
         query_api::failover_targets(c, object_at(wanted, "Failover"))) {
      enter_copy(c, other);
      enter_copy(by, other);
      out = {look(), out.failovers + 1};
      if (!out.found.empty())
        break;
    }
  c.selected = std::move(by.selected);
  c.is_filtered = by.is_filtered;
  c.count_as_checked(); // with the query's token
  std::ranges::shuffle(
      out.found, std::minstd_rand(accounts::random_number<std::uint64_t>()));
  sort_near(c, near.empty() ? string_at(wanted, "Near") : std::string(near),
            out.found);
  return out;
}

} // namespace muster::consul::v1
