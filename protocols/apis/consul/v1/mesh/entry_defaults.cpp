#include "protocols/apis/consul/v1/mesh/entry_defaults.hpp"

#include <functional>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"

namespace muster::consul::v1 {

namespace {
namespace entry_defaults {

/// `path` has field names, each followed by a dot. It matches every element of
/// a list on the way, and nothing if a field is missing.
struct rule {
  std::string_view kind, path, value;
};

constexpr std::string_view extension =
    R"({"Name":"","Required":false,"ConsulVersion":"","EnvoyVersion":""})";
constexpr std::string_view upstream = R"({"MeshGateway":{}})";
constexpr std::string_view parent = R"({"Kind":"api-gateway"})";

/// `value` has the fields that are added if they are missing, empty or 0.
constexpr rule defaults[] = {
    {"service-defaults", "EnvoyExtensions.", extension},
    {"service-defaults", "UpstreamConfig.Defaults.", upstream},
    {"service-defaults", "UpstreamConfig.Overrides.", upstream},
    {"proxy-defaults", "", R"({"AccessLogs":{}})"},
    {"proxy-defaults", "EnvoyExtensions.", extension},
    {"service-splitter", "Splits.", R"({"Weight":0})"},
    {"mesh", "", R"({"TransparentProxy":{}})"},
    {"mesh", "TransparentProxy.", R"({"MeshDestinationsOnly":false})"},
    {"ingress-gateway", "", R"({"TLS":{}})"},
    {"ingress-gateway", "TLS.", R"({"Enabled":false})"},
    {"ingress-gateway", "Defaults.",
     R"({"MaxConnections":0,"MaxPendingRequests":0,"MaxConcurrentRequests":0})"},
    {"ingress-gateway", "Listeners.", R"({"Protocol":"tcp"})"},
    {"ingress-gateway", "Listeners.TLS.", R"({"Enabled":false})"},
    {"api-gateway", "Listeners.TLS.Certificates.",
     R"({"Kind":"inline-certificate"})"},
    {"tcp-route", "Parents.", parent},
    {"http-route", "Parents.", parent},
    {"http-route", "Rules.Services.", R"({"Weight":1})"},
    {"http-route", "Rules.Matches.", R"({"Path":{}})"},
    {"http-route", "Rules.Matches.Path.", R"({"Match":"prefix","Value":"/"})"},
    {"jwt-provider", "", R"({"ClockSkewSeconds":30})"},
};

constexpr rule cases[] = {
    {"service-defaults", "UpstreamConfig.Defaults.Protocol.", "lower"},
    {"service-defaults", "UpstreamConfig.Overrides.Protocol.", "lower"},
    {"ingress-gateway", "Listeners.Protocol.", "lower"},
    {"api-gateway", "Listeners.Protocol.", "lower"},
    {"service-router", "Routes.Match.HTTP.Methods.", "upper"},
    {"http-route", "Rules.Matches.Method.", "upper"},
};

void for_each_at(json::value& in, std::string_view path,
                 const std::function<void(json::value&)>& change) {
  if (auto* list = in.if_array()) {
    for (auto& each : *list)
      for_each_at(each, path, change);
  } else if (path.empty()) {
    change(in);
  } else if (auto* fields = in.if_object()) {
    const auto dot = path.find('.');
    if (auto* next = fields->if_contains(path.substr(0, dot)))
      for_each_at(*next, path.substr(dot + 1), change);
  }
}

void add_missing(json::value& to, const json::object& values) {
  if (!to.is_object())
    return;
  for (const auto& each : values) {
    auto& value = to.get_object()[each.key()];
    if (value.is_null() || value == json::value("") || value == json::value(0))
      value = each.value();
  }
}

} // namespace entry_defaults
} // namespace

void add_entry_defaults(json::object& entry) {
  const auto kind_name = string_at(entry, "Kind");
  json::value whole = std::move(entry);
  for (const auto& each : entry_defaults::defaults)
    if (each.kind == kind_name)
      entry_defaults::for_each_at(
          whole, each.path,
          [values = parse_object(each.value)](json::value& one) {
            entry_defaults::add_missing(one, values);
          });
  for (const auto& each : entry_defaults::cases)
    if (each.kind == kind_name)
      entry_defaults::for_each_at(whole, each.path, [&each](json::value& one) {
        if (auto* text = one.if_string())
          for (auto& c : *text)
            c = each.value == "upper" ? ascii::to_upper(c) : ascii::to_lower(c);
      });
  entry = std::move(whole.get_object());
}

} // namespace muster::consul::v1
