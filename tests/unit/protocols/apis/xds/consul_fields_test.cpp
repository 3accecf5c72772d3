#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <doctest/doctest.h>

#include "actors/core/base/split.hpp"
#include "protocols/apis/consul/v1/mesh/entry_fields.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"

using namespace muster;
using namespace muster::xds;

namespace {
namespace consul_field_cases {

namespace json = boost::json;
using text_map = std::map<std::string_view, std::string_view>;

/// An entry with one field, and the same entry with another value in it.
struct field_case {
  std::string path;
  json::value first, second;
};

/// The two values of a field, by its name or else by its type.
json::value values_for(std::string_view name, std::string_view type) {
  static const text_map values{
      {"DefaultSubset", R"(["a", ""])"},
      {"Field", R"(["header", "cookie"])"},
      {"Filter", R"(["Service.Port == 1", "Service.Port == 2"])"},
      {"Policy", R"(["ring_hash", "maglev"])"},
      {"Protocol", R"(["grpc", "http"])"},
      {"RetryOn", R"(["reset", "5xx"])"},
      {"Weight", "[100, 50]"},
      {"text", R"(["a", "b"])"},
      {"any", R"(["a", "b"])"},
      {"flag", "[true, false]"},
      {"span", R"(["1s", "2s"])"},
      {"nanos", "[1000000000, 2000000000]"},
      {"NumRetries", "[2, 3]"}};
  const auto found =
      values.contains(name) ? values.find(name) : values.find(type);
  return json::parse(found != values.end() ? found->second : "[502, 503]");
}

/// What else a struct needs to be valid, for one of its fields or for all.
json::object siblings_in(std::string_view type, std::string_view name) {
  static const text_map siblings{
      {"service-resolver", R"({"Subsets": {"a": {}}})"},
      {"route_header", R"({"Name": "n"})"},
      {"route_header.Name", R"({"Exact": "x"})"},
      {"route_header.Invert", R"({"Name": "n", "Exact": "x"})"},
      {"route_parameter", R"({"Name": "n"})"},
      {"route_parameter.Name", R"({"Exact": "x"})"},
      {"destination.NumRetries", R"({"RetryOn": ["5xx"]})"},
      {"split", R"({"Weight": 100})"},
      {"balancer", R"({"Policy": "ring_hash"})"},
      {"hash", R"({"Field": "cookie", "FieldValue": "n"})"},
      {"hash.SourceIP", "{}"}};
  auto found = siblings.find(std::string(type).append(".").append(name));
  if (found == siblings.end())
    found = siblings.find(type);
  return json::parse(found != siblings.end() ? found->second : "{}")
      .as_object();
}

std::vector<field_case> cases_of(std::string_view name, std::string_view type) {
  std::vector<field_case> cases;
  if (const bool is_list = type.starts_with("[]");
      is_list || type.starts_with("{}")) {
    cases = cases_of(name, type.substr(2));
    for (auto& nested : cases) {
      nested.path.insert(0, is_list ? "[0]" : ".a");
      for (auto* value : {&nested.first, &nested.second})
        *value = is_list ? json::value(json::array(1, *value))
                         : json::value(json::object{{"a", *value}});
    }
    return cases;
  }
  auto fields = consul::v1::entry_fields(type);
  if (fields.empty()) {
    const auto values = values_for(name, type);
    cases.emplace_back("", values.at(0), values.at(1));
  }
  while (!fields.empty()) {
    auto field_type = take_until(fields, ' ');
    const auto field = take_until(field_type, ':');
    for (auto& nested :
         cases_of(field, field_type.empty() ? "text" : field_type)) {
      for (auto* value : {&nested.first, &nested.second}) {
        auto parent = siblings_in(type, field);
        parent[field] = *value;
        *value = std::move(parent);
      }
      nested.path.insert(0, "." + std::string(field));
      cases.push_back(std::move(nested));
    }
  }
  return cases;
}

/// Whether the message starts with the field, or with a struct that has it.
bool names_field(std::string_view message, std::string_view path) {
  const auto named = message.substr(0, message.find_first_of(" :"));
  return path == named || path.starts_with(std::string(named) + '.')
         || path.starts_with(std::string(named) + '[');
}

/// Returns "applied", "reported", or what is wrong.
std::string outcome_of(std::string_view kind, const field_case& tested) {
  const auto path = std::string_view(tested.path).substr(1);
  const auto first =
      read_consul_entry(kind, "web", json::serialize(tested.first));
  if (!first)
    return names_field(first.error().message, path) ? "reported"
                                                    : first.error().message;
  if (!first->warnings.empty())
    return names_field(first->warnings.front(), path) ? "reported"
                                                      : first->warnings.front();
  const auto second =
      read_consul_entry(kind, "web", json::serialize(tested.second));
  return !second || second->rules != first->rules ? "applied" : "ignored";
}

std::vector<std::string> warnings_of(std::string_view kind,
                                     std::string_view entry) {
  return read_consul_entry(kind, "web", entry).value().warnings;
}

} // namespace consul_field_cases
} // namespace

TEST_CASE("each field of Consul's entries takes effect or is reported") {
  using namespace consul_field_cases;
  const std::set<std::string> about_the_entry{
      ".Kind",      ".Name", ".Meta.a",      ".Namespace",
      ".Partition", ".Hash", ".CreateIndex", ".ModifyIndex"};
  std::map<std::string_view, int> applied;
  for (const auto kind : consul_rule_kinds)
    for (const auto& tested : cases_of("", kind)) {
      if (about_the_entry.contains(tested.path))
        continue;
      const auto outcome = outcome_of(kind, tested);
      INFO(kind, tested.path, ": ", outcome);
      CHECK((outcome == "applied" || outcome == "reported"));
      applied[kind] += outcome == "applied" ? 1 : 0;
    }
  CHECK(applied["proxy-defaults"] == 0);
  CHECK(applied["service-defaults"] == 1);
  CHECK(applied["service-resolver"] == 16);
  CHECK(applied["service-router"] == 31);
  CHECK(applied["service-splitter"] == 3);
}

TEST_CASE("a field of Consul's that lacks its companion is reported") {
  using consul_field_cases::warnings_of;
  using texts = std::vector<std::string>;
  CHECK(warnings_of("service-router", R"({"Routes": [{"Destination": {
          "NumRetries": 3,
          "RequestHeaders": {"Add": {"a": "1"}, "Set": {"A": "2"}}}}]})")
        == texts{"Routes[0].Destination.RequestHeaders.Add.a has no effect, "
                 "because Set replaces it",
                 "Routes[0].Destination.NumRetries has no effect"});
  CHECK(warnings_of("service-resolver", R"({"LoadBalancer": {"HashPolicies": [
          {"Field": "header", "FieldValue": "a",
           "CookieConfig": {"Path": "/"}}]}})")
        == texts{"LoadBalancer.HashPolicies has no effect unless Policy is "
                 "ring_hash or maglev",
                 "LoadBalancer.HashPolicies[0].CookieConfig has no effect"});
  CHECK(warnings_of("service-defaults", R"({"Protocol": "tcp"})").size() == 1);
}

TEST_CASE("what Consul stores for unset fields is not reported") {
  CHECK(consul_field_cases::warnings_of("proxy-defaults", R"({
          "Kind": "proxy-defaults", "Name": "global", "Meta": {"a": "b"},
          "Config": {"protocol": "http"}, "MeshGateway": {}, "Mode": "",
          "Expose": {"Checks": false, "Paths": []},
          "TransparentProxy": {"OutboundListenerPort": 0}})")
            .empty());
}
