#include "protocols/apis/consul/v1/cluster/coordinates.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>

#include "actors/core/catalog/names.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"

namespace muster::consul::v1 {

namespace {
namespace coordinate_api {

constexpr std::string_view coordinates = "coordinate";
constexpr std::size_t dimensions = 8;

constexpr field coordinate_fields[] = {{"Vec", as::anything},
                                       {"Error", as::real},
                                       {"Adjustment", as::real},
                                       {"Height", as::real}};
constexpr field update_fields[] = {
    {"Node"}, {"Segment"}, {"Coord", as::object, coordinate_fields}, {"*"}};

json::object placed(std::string_view node, const json::object& at) {
  return {{"Node", node}, {"Segment", ""}, {"Coord", at}};
}

void add(call& c, const catalog::host& one, json::array& to) {
  const auto* told = c.stored->find_document(coordinates, one.name);
  if ((told || one.services.contains(catalog::server_service))
      && c.get("segment").empty() && c.shows(kind::node, one.record->name()))
    to.push_back(placed(one.record->name(),
                        told ? parse_object(told->record.body()) : origin()));
}

reply show(const call& c, const json::array& all) {
  return answer(all)
      .of_documents(c, coordinates)
      .of(*c.stored, groups::all_hosts)
      .when(wait_end::other_body);
}

reply nodes(call& c) {
  json::array out;
  c.stored->hosts().visit({}, [&](const catalog::host& one) {
    add(c, one, out);
    return true;
  });
  return show(c, out);
}

reply node(call& c) {
  c.require(action::read, kind::node, c.name);
  json::array out;
  if (const auto one = c.stored->find_host(c.name))
    add(c, *one, out);
  return out.empty() ? reply{.status = 404} : show(c, out);
}

reply datacenters(call& c) {
  json::array all;
  const auto members = c.cluster().members;
  for (const auto& each : members->all)
    all.push_back(placed(server_name(c, each), origin()));
  json::array out;
  const auto add_area = [&out](std::string_view name, const json::array& with) {
    out.push_back(json::object{
        {"Datacenter", name}, {"AreaID", "wan"}, {"Coordinates", with}});
  };
  add_area(c.at.datacenter, all);
  for (const auto& other : other_datacenters(c))
    add_area(other->name, {});
  return answer(out);
}

/// Erases coordinates whose node is gone. One sweep reads all of them, so the
/// chance of a sweep falls with their number.
void erase_unused(const call& c, edit& change) {
  constexpr std::size_t read_on_average = 64;
  const auto count =
      c.stored->documents().count_below(groups::document_key(coordinates));
  if (count == 0
      || accounts::random_number<std::uint64_t>() % count >= read_on_average)
    return;
  for (const auto* each : c.stored->documents_of(coordinates))
    if (!c.stored->find_host(each->own_name()))
      change.erase(coordinates, each->own_name());
}

reply update(call& c) {
  const auto given = read_body(c, update_fields);
  auto at = completed(object_at(given, "Coord"), coordinate_fields);
  const auto* vector = at["Vec"].if_array();
  if (!vector || vector->size() != dimensions
      || !std::ranges::all_of(*vector, &json::value::is_number))
    refuse(500, "incompatible coordinate");
  c.require(action::write, kind::node, string_at(given, "Node"));
  const auto host = c.stored->find_host(string_at(given, "Node"));
  if (!host)
    return text_reply(); // as in Consul
  edit change(c);
  change.put(coordinates, host->name, std::move(at));
  if (!c.stored->find_document(coordinates, host->name))
    erase_unused(c, change);
  return after(change.take(), text_reply());
}

constexpr std::string_view as_told =
    "as reported by clients; nothing is measured";
constexpr endpoint table[] = {
    {"GET", "/v1/coordinate/datacenters", datacenters, {}, local | tokenless},
    {"GET", "/v1/coordinate/nodes", nodes, reads(kind::node), blocks, as_told},
    {"GET", "/v1/coordinate/node/{node...}", node, reads(kind::node), blocks,
     as_told},
    {"PUT", "/v1/coordinate/update", update, writes(kind::node)},
};

} // namespace coordinate_api
} // namespace

endpoint_list coordinate_endpoints() {
  return coordinate_api::table;
}

json::object origin() {
  return {{"Vec", json::array(coordinate_api::dimensions, 0)},
          {"Error", 1.5},
          {"Adjustment", 0},
          {"Height", 1e-5}};
}

double distance(const call& c, std::string_view from, std::string_view to) {
  constexpr auto unknown = std::numeric_limits<double>::infinity();
  // An agent's distance to itself is zero, whatever its coordinates are.
  if (const auto on = from == to ? c.merged->find_bare_host(to) : nullptr;
      on && on->checks.contains(groups::host_is_alive))
    return 0;
  const auto a = find_document(c, coordinate_api::coordinates, from);
  const auto b =
      a ? find_document(c, coordinate_api::coordinates, to) : std::nullopt;
  if (!b)
    return unknown;
  const auto both = [&](std::string_view name) {
    return a->at(name).to_number<double>() + b->at(name).to_number<double>();
  };
  double apart = 0;
  for (std::size_t i = 0; i < coordinate_api::dimensions; ++i)
    apart = std::hypot(apart, a->at("Vec").at(i).to_number<double>()
                                  - b->at("Vec").at(i).to_number<double>());
  apart += both("Height");
  if (apart + both("Adjustment") > 0)
    apart += both("Adjustment");
  return std::isnan(apart) ? unknown : apart;
}

} // namespace muster::consul::v1
