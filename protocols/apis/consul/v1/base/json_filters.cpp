#include "protocols/apis/consul/v1/base/json_filters.hpp"

#include <algorithm>
#include <map>

#include "protocols/apis/consul/v1/base/filter.hpp"

namespace muster::consul {

namespace {

using object = boost::json::object;

struct json_row {
  const object* of;
};
struct member_row : json_row {};
struct intention_row : json_row {};
struct entry_row : json_row {};
struct instance_row : json_row {};
struct check_shape : json_row {};
struct node_summary_row : json_row {};
struct service_summary_row : json_row {};

std::map<std::string, std::string> map_of(const object& in,
                                          std::string_view name) {
  const auto all = v1::pairs_of(in, name);
  return {all.begin(), all.end()};
}

/// A function pointer has no default arguments.
bool flag_or_false(const object& in, std::string_view name) {
  return flag_at(in, name);
}

template <class Row>
std::vector<Row> rows_of(const object& in, std::string_view name) {
  std::vector<Row> out;
  for (const auto& each : in.at(name).as_array())
    out.push_back({{&each.as_object()}});
  return out;
}

/// A string that can be a template argument.
template <std::size_t Size>
struct literal {
  constexpr literal(const char (&given)[Size]) {
    std::copy_n(given, Size, text);
  }
  char text[Size]{};
};

template <literal Name, auto Read>
auto read_member(const json_row& row) {
  return Read(*row.of, Name.text);
}

template <class Row>
struct json_fields : filter::fields_of<Row> {
  template <literal Name, auto Read>
  static constexpr auto named =
      filter::fields_of<Row>::template field<&read_member<Name, Read>>(
          Name.text);
};

template <class Row>
v1::json_test test_of(const v1::call& c) {
  return v1::read_filter<object>(c,
                                 [](const object& one) { return Row{{&one}}; });
}

} // namespace

} // namespace muster::consul

namespace muster::filter {

using namespace consul;

template <>
struct fields<member_row> : json_fields<member_row> {
  static constexpr member all[] = {
      named<"Name", string_at>, named<"Addr", string_at>,
      named<"Port", v1::integer_of>, named<"Tags", map_of>,
      named<"Status", v1::integer_of>};
};

template <>
struct fields<intention_row> : json_fields<intention_row> {
  static constexpr member all[] = {named<"ID", string_at>,
                                   named<"Description", string_at>,
                                   named<"SourceNS", string_at>,
                                   named<"SourceName", string_at>,
                                   named<"DestinationNS", string_at>,
                                   named<"DestinationName", string_at>,
                                   named<"SourceType", string_at>,
                                   named<"Action", string_at>,
                                   named<"Meta", map_of>,
                                   named<"Precedence", v1::integer_of>};
};

template <>
struct fields<entry_row> : json_fields<entry_row> {
  static constexpr member all[] = {
      named<"Kind", string_at>,       named<"Name", string_at>,
      named<"Meta", map_of>,          named<"Protocol", string_at>,
      named<"Mode", string_at>,       named<"MutualTLSMode", string_at>,
      named<"ExternalSNI", string_at>};
};

template <>
struct fields<instance_row> : json_fields<instance_row> {
  static constexpr member all[] = {
      named<"ID", string_at>,       named<"Service", string_at>,
      named<"Kind", string_at>,     named<"Tags", strings_at>,
      named<"Meta", map_of>,        named<"Address", string_at>,
      named<"Port", v1::integer_of>};
};

template <>
struct fields<check_shape> : json_fields<check_shape> {
  static constexpr member all[] = {
      named<"CheckID", string_at>,     named<"Name", string_at>,
      named<"Status", string_at>,      named<"ServiceID", string_at>,
      named<"ServiceName", string_at>, named<"Type", string_at>};
};

template <>
struct fields<node_summary_row> : json_fields<node_summary_row> {
  static constexpr member all[] = {named<"ID", string_at>,
                                   named<"Node", string_at>,
                                   named<"Address", string_at>,
                                   named<"TaggedAddresses", map_of>,
                                   named<"Meta", map_of>,
                                   named<"Services", rows_of<instance_row>>,
                                   named<"Checks", rows_of<check_shape>>};
};

template <>
struct fields<service_summary_row> : json_fields<service_summary_row> {
  static constexpr member all[] = {named<"Name", string_at>,
                                   named<"Kind", string_at>,
                                   named<"Datacenter", string_at>,
                                   named<"Tags", strings_at>,
                                   named<"Nodes", strings_at>,
                                   named<"ExternalSources", strings_at>,
                                   named<"InstanceCount", v1::integer_of>,
                                   named<"ChecksPassing", v1::integer_of>,
                                   named<"ChecksWarning", v1::integer_of>,
                                   named<"ChecksCritical", v1::integer_of>,
                                   named<"ConnectNative", flag_or_false>,
                                   named<"ConnectedWithProxy", flag_or_false>};
};

} // namespace muster::filter

namespace muster::consul {

v1::json_test v1::member_filter(const call& c) {
  return test_of<member_row>(c);
}

v1::json_test v1::intention_filter(const call& c) {
  return test_of<intention_row>(c);
}

v1::json_test v1::entry_filter(const call& c) {
  return test_of<entry_row>(c);
}

v1::json_test v1::node_summary_filter(const call& c) {
  return test_of<node_summary_row>(c);
}

v1::json_test v1::service_summary_filter(const call& c) {
  return test_of<service_summary_row>(c);
}

} // namespace muster::consul
