#include "protocols/apis/nacos/ai/model/document.hpp"

#include <algorithm>
#include <ranges>

#include "protocols/base/text/words.hpp"

namespace muster::nacos::ai {

value to_value(const common::json_value& from) {
  switch (from.kind()) {
  case common::json_kind::null:
    break;
  case common::json_kind::flag:
    return from.text() == "true";
  case common::json_kind::number:
    return parse_value(from.text());
  case common::json_kind::text:
    return boost::json::string(from.text());
  case common::json_kind::array: {
    array items;
    for (const auto& one : from.items())
      items.push_back(to_value(one));
    return items;
  }
  case common::json_kind::object: {
    object members;
    for (const auto& one : from.members())
      members[one.name] = to_value(one.value);
    return members;
  }
  }
  return nullptr;
}

void check_members(const object& in, boost::json::kind type,
                   member_names names) {
  for (const auto name : names)
    if (has(in, name) && in.at(name).kind() != type)
      reject(fault::invalid, in_backticks(name) + " must be of type "
                                 + std::string(boost::json::to_string(type)));
}

void check_lists(const object& in, member_names names) {
  check_members(in, boost::json::kind::array, names);
  for (const auto name : names)
    if (!std::ranges::all_of(array_in(in, name), &value::is_object))
      reject(fault::invalid, in_backticks(name) + " must be a list of objects");
}

bool matches_name_pattern(std::string_view name, std::string_view pattern) {
  for (const auto piece : std::views::split(pattern, '*')) {
    const auto found = std::ranges::search(name, piece, {}, common::to_lower,
                                           common::to_lower);
    if (found.size() != piece.size())
      return false;
    name = {found.end(), name.end()};
  }
  return true;
}

std::string url_of(std::string_view scheme, std::string_view host,
                   std::string_view port, std::string_view path) {
  std::string out(scheme);
  std::ranges::transform(out, out.begin(), common::to_lower);
  const bool is_ipv6 = host.contains(':') && !host.starts_with('[');
  out.append(is_ipv6 ? "://[" : "://").append(host);
  out.append(is_ipv6 ? "]:" : ":").append(port);
  if (!path.empty() && !path.starts_with('/'))
    out += '/';
  return out.append(path);
}

} // namespace muster::nacos::ai
