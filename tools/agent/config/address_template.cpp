#include "tools/agent/config/address_template.hpp"

#include <algorithm>
#include <compare>
#include <cstdlib>
#include <optional>
#include <utility>

#include <net/if.h>
#include <re2/re2.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/filter/literals.hpp"
#include "tools/agent/config/document.hpp"

namespace muster::agent::conf {

namespace {

using address_list = std::vector<interface_address>;
/// A function's name and its arguments.
using template_call = std::vector<std::string>;

/// go-sockaddr calls an address private if RFC 6890 lists it.
constexpr std::string_view special_networks =
    "0.0.0.0/8|10.0.0.0/8|100.64.0.0/10|127.0.0.0/8|169.254.0.0/16|"
    "172.16.0.0/12|192.0.0.0/24|192.0.2.0/24|192.88.99.0/24|192.168.0.0/16|"
    "198.18.0.0/15|198.51.100.0/24|203.0.113.0/24|240.0.0.0/4|::/127|"
    "64:ff9b::/96|100::/64|2001::/16|2002::/16|fc00::/7|fe80::/10";
constexpr std::string_view unforwardable_networks =
    "0.0.0.0/8|127.0.0.0/8|169.254.0.0/16|192.0.0.0/24|192.0.2.0/24|"
    "198.51.100.0/24|203.0.113.0/24|240.0.0.0/4|::/127|2001:db8::/32|"
    "2001:10::/28|fe80::/10";
constexpr std::string_view link_local_networks = "169.254.0.0/16|fe80::/10";
constexpr std::string_view loopback_networks = "127.0.0.0/8|::1";

[[noreturn]] void refuse_template(std::string_view kind,
                                  std::string_view word) {
  throw invalid_config{"unsupported " + std::string(kind) + ' '
                       + filter::quote(word)};
}

/// As in go-sockaddr, a network must contain the address's whole subnet.
bool is_within(const interface_address& address, std::string_view networks) {
  return std::ranges::any_of(split(networks, '|'), [&](std::string_view text) {
    auto rest = text;
    const auto first = ip_address::parse(take_until(rest, '/'));
    const auto bits_max = first ? first->size() * 8 : 0;
    const auto bits = rest.empty() ? bits_max : parse_number<std::size_t>(rest);
    if (!first || !bits || *bits > bits_max)
      refuse_template("network", text);
    if (first->v6 != address.ip.v6 || address.prefix_length < *bits)
      return false;
    for (std::size_t bit = 0; bit < *bits; ++bit)
      if ((first->bytes[bit / 8] ^ address.ip.bytes[bit / 8]) & 0x80 >> bit % 8)
        return false;
    return true;
  });
}

std::string_view networks_of_rfc(std::string_view number) {
  constexpr std::pair<std::string_view, std::string_view> known[] = {
      {"1918", "10.0.0.0/8|172.16.0.0/12|192.168.0.0/16"},
      {"3927", "169.254.0.0/16"},
      {"4193", "fc00::/7"},
      {"6598", "100.64.0.0/10"},
      {"6890", special_networks}};
  for (const auto& [rfc, networks] : known)
    if (rfc == number)
      return networks;
  refuse_template("RFC", number);
}

/// All of the interface's flags must match, or any of the address's properties.
bool has_flags(const interface_address& address, std::string_view names) {
  unsigned wanted = 0;
  bool has_property = false;
  for (const auto name : split(names, '|')) {
    if (name == "up")
      wanted |= IFF_UP;
    else if (name == "broadcast")
      wanted |= IFF_BROADCAST;
    else if (name == "multicast")
      wanted |= IFF_MULTICAST;
    else if (name == "point-to-point")
      wanted |= IFF_POINTOPOINT;
    else if (name == "loopback")
      wanted |= IFF_LOOPBACK;
    else if (name == "forwardable")
      has_property |= !is_within(address, unforwardable_networks);
    else if (name == "link-local unicast")
      has_property |= is_within(address, link_local_networks);
    else if (name == "global unicast")
      has_property |= !is_within(address, link_local_networks)
                      && !is_within(address, loopback_networks);
    else
      refuse_template("flag", name);
  }
  return has_property || (wanted != 0 && (address.flags & wanted) == wanted);
}

bool matches_pattern(const std::string& text, std::string_view pattern) {
  const RE2 compiled(std::string(pattern), RE2::Quiet);
  if (!compiled.ok())
    refuse_template("pattern", pattern);
  return RE2::PartialMatch(text, compiled);
}

bool is_selected(const interface_address& address, std::string_view selector,
                 std::string_view parameter) {
  const auto length = std::to_string(address.prefix_length);
  const auto has_any = [&](const auto& predicate) {
    return std::ranges::any_of(split(parameter, '|'), predicate);
  };
  if (selector == "name")
    return matches_pattern(address.name, parameter);
  if (selector == "address")
    return matches_pattern(address.prefix_length == address.ip.size() * 8
                               ? address.ip.text()
                               : address.ip.text() + '/' + length,
                           parameter);
  if (selector == "network")
    return is_within(address, parameter);
  if (selector == "flag" || selector == "flags")
    return has_flags(address, ascii::lower(parameter));
  if (selector == "size")
    return parameter == length;
  if (selector == "rfc" || selector == "rfcs")
    return has_any([&](std::string_view number) {
      return is_within(address, networks_of_rfc(number));
    });
  if (selector != "type")
    refuse_template("selector", selector);
  return has_any([&](std::string_view word) {
    const auto type = ascii::lower(word);
    if (type != "ip" && type != "ipv4" && type != "ipv6" && type != "unix")
      refuse_template("type", word);
    return type == "ip" || type == (address.ip.v6 ? "ipv6" : "ipv4");
  });
}

address_list select_addresses(const address_list& addresses,
                              std::string_view selector,
                              std::string_view parameter, bool keeps = true) {
  // `include "network" "A|B"` puts the addresses of A first.
  const bool is_ordered =
      keeps && (selector == "network" || selector.starts_with("rfc"));
  address_list out;
  for (const auto part :
       is_ordered ? split(parameter, '|') : std::vector{parameter})
    for (const auto& address : addresses)
      if (is_selected(address, selector, part) == keeps)
        out.push_back(address);
  return out;
}

std::strong_ordering compare_by(std::string_view order,
                                const interface_address& left,
                                const interface_address& right) {
  if (order == "default")
    return right.has_default_route <=> left.has_default_route;
  if (order == "type")
    return left.ip.v6 <=> right.ip.v6;
  if (order == "name")
    return left.name <=> right.name;
  if (order == "private")
    return is_within(right, special_networks)
           <=> is_within(left, special_networks);
  if (order != "size" && order != "address")
    refuse_template("sort order", order);
  if (left.ip.v6 != right.ip.v6)
    return std::strong_ordering::equal;
  return order == "size" ? left.prefix_length <=> right.prefix_length
                         : left.ip <=> right.ip;
}

address_list sort_addresses(address_list addresses, std::string_view orders) {
  const auto precedes = [&](const auto& left, const auto& right) {
    for (const auto order : split_trimmed(orders, ","))
      if (const auto sign = compare_by(ascii::trim(order, "+-"), left, right);
          sign != 0)
        return (sign < 0) != order.starts_with('-');
    return false;
  };
  // IPv4 and IPv6 addresses are not comparable, which std::sort does not allow.
  // Go sorts short lists by insertion too, so the result is the same.
  for (std::size_t next = 1; next < addresses.size(); ++next)
    for (auto index = next;
         index > 0 && precedes(addresses[index], addresses[index - 1]); --index)
      std::swap(addresses[index], addresses[index - 1]);
  return addresses;
}

/// Returns the calls that one of the `Get…` functions stands for.
std::vector<template_call> expand_source(const template_call& call) {
  const auto& name = call[0];
  const template_call forwardable{"include", "flags", "forwardable"};
  const template_call by_size{"sort", "type,size"};
  const template_call first{"attr", "address"};
  const template_call joined{"join", "address", " "};
  if (name == "GetInterfaceIP" && call.size() == 2)
    return {{"include", "name", call[1]}, forwardable, by_size, first};
  if (name == "GetInterfaceIPs" && call.size() == 2)
    return {{"include", "name", call[1]}, by_size, joined};
  if (call.size() != 1)
    refuse_template("call of", name);
  if (name == "GetAllInterfaces" || name == "."
      || name == "GetDefaultInterfaces")
    return {};
  const template_call scope{
      name.starts_with("GetPrivate") ? "include" : "exclude", "rfc", "6890"};
  if (name == "GetPrivateIPs" || name == "GetPublicIPs")
    return {by_size, scope, forwardable, joined};
  std::vector<template_call> calls{forwardable,
                                   {"include", "flags", "up"},
                                   {"sort", "default,type,size"},
                                   scope};
  if (name == "GetPrivateIP" || name == "GetPublicIP")
    calls.push_back(first);
  else if (name != "GetPrivateInterfaces" && name != "GetPublicInterfaces")
    refuse_template("function", name);
  return calls;
}

/// Applies a call to the addresses. Returns text if the call produces text.
std::optional<std::string> apply_call(const template_call& call,
                                      address_list& addresses) {
  const auto& name = call[0];
  const auto argument = call.size() > 1 ? ascii::lower(call[1]) : "";
  const auto is_call = [&](std::string_view function, std::size_t arguments) {
    return name == function && call.size() == arguments + 1;
  };
  const auto count = parse_number<int>(argument);
  const auto size = std::ssize(addresses);
  const auto text_of = [](const auto& address) { return address.ip.text(); };
  if (is_call("attr", 1) || is_call("join", 2)) {
    if (argument != "address")
      refuse_template("attribute", argument);
    if (name == "join")
      return join(addresses, call[2], text_of);
    return addresses.empty() ? "" : text_of(addresses.front());
  }
  if (is_call("include", 2) || is_call("exclude", 2)) {
    addresses =
        select_addresses(addresses, argument, call[2], name == "include");
  } else if (is_call("sort", 1)) {
    addresses = sort_addresses(std::move(addresses), argument);
  } else if (is_call("limit", 1) && count && *count >= 0) {
    addresses.resize(std::min<std::size_t>(*count, addresses.size()));
  } else if (is_call("offset", 1) && count && *count >= -size
             && *count <= size) {
    addresses.erase(addresses.begin(),
                    addresses.begin() + (*count < 0 ? size + *count : *count));
  } else if (is_call("unique", 1)
             && (argument == "name" || argument == "address")) {
    const auto repeated = std::ranges::unique(
        addresses, [&](const auto& left, const auto& right) {
          return argument == "name" ? left.name == right.name
                                    : left.ip == right.ip;
        });
    addresses.erase(repeated.begin(), repeated.end());
  } else {
    refuse_template("call of", name);
  }
  return std::nullopt;
}

std::string run_pipeline(const std::vector<template_call>& pipeline,
                         address_list addresses) {
  auto calls = expand_source(pipeline.front());
  if (pipeline.front()[0] == "GetDefaultInterfaces")
    std::erase_if(addresses, [](const auto& address) {
      return !address.has_default_route;
    });
  calls.insert(calls.end(), pipeline.begin() + 1, pipeline.end());
  std::optional<std::string> text;
  for (const auto& call : calls) {
    if (text)
      throw invalid_config{filter::quote(call[0])
                           + " needs a list of interfaces, but gets text"};
    text = apply_call(call, addresses);
  }
  if (!text)
    throw invalid_config{"the pipeline must end with attr \"address\""};
  return *text;
}

/// Removes a word or a quoted string from the start of `rest`.
std::string take_template_word(std::string_view& rest) {
  const char quote = rest.front();
  if (quote != '"' && quote != '`') {
    const auto word = rest.substr(0, rest.find_first_of(" \t\r\n|}", 1));
    rest.remove_prefix(word.size());
    return std::string(word);
  }
  std::size_t end = 1;
  while (end < rest.size() && rest[end] != quote)
    end += quote == '"' && rest[end] == '\\' ? 2 : 1;
  const auto content = rest.substr(1, end - 1);
  const auto word =
      quote == '"' ? filter::unescape(content) : std::string(content);
  if (end >= rest.size() || !word)
    throw invalid_config{"a string is malformed or not closed"};
  rest.remove_prefix(end + 1);
  return *word;
}

void skip_template_blanks(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
}

/// Removes the calls up to and including `}}` from the start of `rest`.
std::vector<template_call> take_pipeline(std::string_view& rest) {
  std::vector<template_call> pipeline(1);
  for (skip_template_blanks(rest);
       !rest.starts_with("}}") && !rest.starts_with("-}}");
       skip_template_blanks(rest)) {
    if (rest.empty())
      throw invalid_config{"\"}}\" is missing"};
    if (rest.starts_with('|')) {
      rest.remove_prefix(1);
      pipeline.emplace_back();
    } else {
      pipeline.back().push_back(take_template_word(rest));
    }
  }
  const bool trims = rest.starts_with('-');
  rest.remove_prefix(trims ? 3 : 2);
  if (trims)
    skip_template_blanks(rest);
  if (std::ranges::any_of(pipeline, &template_call::empty))
    throw invalid_config{"a function is missing"};
  return pipeline;
}

} // namespace

result<std::string>
expand_template(std::string_view text,
                std::span<const interface_address> interfaces) try {
  std::string out;
  for (auto start = text.find("{{"); start != text.npos;
       start = text.find("{{")) {
    out += text.substr(0, start);
    text.remove_prefix(start + 2);
    if (text.starts_with("- ")) {
      text.remove_prefix(2);
      out.erase(out.find_last_not_of(" \t\r\n") + 1);
    }
    out += run_pipeline(take_pipeline(text),
                        {interfaces.begin(), interfaces.end()});
  }
  return out.append(text);
} catch (const invalid_config& problem) {
  return fail(errc::invalid_argument, problem.message);
}

} // namespace muster::agent::conf
