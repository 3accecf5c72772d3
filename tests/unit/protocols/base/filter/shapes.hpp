#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "protocols/base/filter/fields.hpp"

/// Structs in the shape of what Consul's lists show, and some instances.
namespace shapes {

using texts = std::vector<std::string>;
using text_map = std::map<std::string, std::string>;

struct node {
  std::string id;
  std::string name;
  std::string address;
  text_map tagged_addresses;
  std::unordered_map<std::string, std::string> meta;
};

struct address {
  std::string host;
  std::uint16_t port = 0;
};

struct weights {
  int passing = 1;
  int warning = 1;
};

struct service {
  std::string id;
  std::string name;
  texts tags;
  text_map meta;
  int port = 0;
  std::map<std::string, address> tagged_addresses;
  weights weight;
  bool enable_tag_override = false;
};

enum class status : std::uint8_t { passing, warning, critical };

struct check {
  std::string id;
  status is = status::passing;
  std::string output;
  texts service_tags;
};

/// A field that has another type in the store than in answers.
inline std::string_view status_text(const check& of) {
  constexpr std::string_view words[] = {"passing", "warning", "critical"};
  return words[static_cast<std::size_t>(of.is)];
}

/// A row of `/v1/health/service`.
struct instance {
  shapes::node node;
  shapes::service service;
  std::vector<check> checks;
};

/// The same as a row of `/v1/catalog/service`, whose names are flat.
struct catalog_row {
  const instance* from = nullptr;

  const std::string& node() const { return from->node.name; }
  std::string datacenter() const { return "dc1"; }
  const auto& node_meta() const { return from->node.meta; }
  const std::string& service_id() const { return from->service.id; }
  const texts& service_tags() const { return from->service.tags; }
  const text_map& service_meta() const { return from->service.meta; }
  int service_port() const { return from->service.port; }
};

/// What a log-in found out about who logs in, for binding rules.
struct claims {
  text_map value;
  std::map<std::string, texts> list;
};

/// Four instances; the last has texts and keys that are odd.
inline std::vector<instance> instances() {
  return {
      {{"11111111-2222-3333-4444-555555555555",
        "n1",
        "10.0.0.1",
        {{"lan", "10.0.0.1"}, {"wan", "198.51.100.1"}},
        {{"rack", "r1"}, {"a-b", "c"}}},
       {"web-1",
        "web",
        {"v1", "blue-green"},
        {{"version", "v1"}, {"pod-name", "web-7f"}, {"tier", "front"}},
        80,
        {{"lan", {"10.1.0.1", 80}}, {"virtual", {"240.0.0.1", 8080}}},
        {},
        false},
       {{"serfHealth", status::passing, "Agent alive and reachable", {}},
        {"service:web-1", status::passing, "200 OK", {"v1", "blue-green"}}}},
      {{"", "n2", "10.0.0.2", {{"lan", "10.0.0.2"}}, {}},
       {"web-2",
        "web",
        {"v2", "canary"},
        {{"version", "v2"}},
        8080,
        {{"lan", {"10.1.0.2", 8080}}},
        {10, 1},
        true},
       {{"serfHealth", status::passing, "Agent alive and reachable", {}},
        {"service:web-2", status::critical, "connection refused", {"v2"}}}},
      {{"", "n3", "10.0.0.3", {}, {}},
       {"db", "db", {}, {}, 0, {}, {}, false},
       {}},
      {{"", "n4", "::1", {}, {{"", "none"}}},
       {"d\xC3\xA9j\xC3\xA0",
        "a \"b\"",
        {"", "a b"},
        {{"x.y", "1"}, {"version", ""}},
        -1,
        {},
        {0, 0},
        false},
       {{"one", status::warning, "first\nsecond", {"v1"}}}}};
}

} // namespace shapes

namespace muster::filter {

template <>
struct fields<shapes::node> : fields_of<shapes::node> {
  static constexpr member all[] = {
      field<&shapes::node::id>("ID"), field<&shapes::node::name>("Node"),
      field<&shapes::node::address>("Address"),
      field<&shapes::node::tagged_addresses>("TaggedAddresses"),
      field<&shapes::node::meta>("Meta")};
};

template <>
struct fields<shapes::address> : fields_of<shapes::address> {
  static constexpr member all[] = {field<&shapes::address::host>("Address"),
                                   field<&shapes::address::port>("Port")};
};

template <>
struct fields<shapes::weights> : fields_of<shapes::weights> {
  static constexpr member all[] = {field<&shapes::weights::passing>("Passing"),
                                   field<&shapes::weights::warning>("Warning")};
};

template <>
struct fields<shapes::service> : fields_of<shapes::service> {
  static constexpr member all[] = {
      field<&shapes::service::id>("ID"),
      field<&shapes::service::name>("Service"),
      field<&shapes::service::tags>("Tags"),
      field<&shapes::service::meta>("Meta"),
      field<&shapes::service::port>("Port"),
      field<&shapes::service::tagged_addresses>("TaggedAddresses"),
      field<&shapes::service::weight>("Weights"),
      field<&shapes::service::enable_tag_override>("EnableTagOverride")};
};

template <>
struct fields<shapes::check> : fields_of<shapes::check> {
  static constexpr member all[] = {
      field<&shapes::check::id>("CheckID"),
      field<&shapes::status_text>("Status"),
      field<&shapes::check::output>("Output"),
      field<&shapes::check::service_tags>("ServiceTags")};
};

template <>
struct fields<shapes::instance> : fields_of<shapes::instance> {
  static constexpr member all[] = {field<&shapes::instance::node>("Node"),
                                   field<&shapes::instance::service>("Service"),
                                   field<&shapes::instance::checks>("Checks")};
};

template <>
struct fields<shapes::catalog_row> : fields_of<shapes::catalog_row> {
  using row = shapes::catalog_row;
  static constexpr member all[] = {field<&row::node>("Node"),
                                   field<&row::datacenter>("Datacenter"),
                                   field<&row::node_meta>("NodeMeta"),
                                   field<&row::service_id>("ServiceID"),
                                   field<&row::service_tags>("ServiceTags"),
                                   field<&row::service_meta>("ServiceMeta"),
                                   field<&row::service_port>("ServicePort")};
};

template <>
struct fields<shapes::claims> : fields_of<shapes::claims> {
  static constexpr member all[] = {field<&shapes::claims::value>("value"),
                                   field<&shapes::claims::list>("list")};
};

} // namespace muster::filter
