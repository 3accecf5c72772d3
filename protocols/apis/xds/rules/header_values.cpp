#include "protocols/apis/xds/rules/header_values.hpp"

#include <algorithm>
#include <iterator>

#include "actors/core/base/ascii.hpp"

namespace muster::xds {

namespace {
namespace variables {

constexpr std::string_view plain[] = {"DOWNSTREAM_LOCAL_ADDRESS",
                                      "DOWNSTREAM_LOCAL_ADDRESS_WITHOUT_PORT",
                                      "DOWNSTREAM_LOCAL_PORT",
                                      "DOWNSTREAM_REMOTE_ADDRESS",
                                      "DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT",
                                      "DOWNSTREAM_REMOTE_PORT",
                                      "HOSTNAME",
                                      "PROTOCOL",
                                      "RESPONSE_CODE",
                                      "START_TIME",
                                      "UPSTREAM_CLUSTER",
                                      "UPSTREAM_HOST",
                                      "UPSTREAM_REMOTE_ADDRESS"};

/// The variable that `text` starts with, including both percent signs, or "".
/// A name has at least three letters, so that percent-encoding is not one.
std::string_view at_start(std::string_view text) {
  if (!text.starts_with('%'))
    return {};
  auto end = text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", 1);
  if (end == std::string_view::npos || end < 4)
    return {};
  if (text[end] == '(' && text.contains(')'))
    end = text.find(')') + 1;
  return text.substr(end).starts_with('%') ? text.substr(0, end + 1)
                                           : std::string_view();
}

bool is_listed(std::string_view variable) {
  auto name = variable.substr(1, variable.size() - 2);
  if (!name.starts_with("REQ(") && !name.starts_with("RESP("))
    return std::ranges::find(plain, name) != std::end(plain);
  name.remove_prefix(name.find('(') + 1);
  name.remove_prefix(name.starts_with(':') ? 1 : 0);
  name.remove_suffix(1);
  return !name.empty() && ascii::is_made_of(name, "-_.");
}

} // namespace variables
} // namespace

std::string envoy_header_value(std::string_view text) {
  std::string out;
  while (!text.empty())
    if (const auto found = variables::at_start(text);
        !found.empty() && variables::is_listed(found)) {
      out += found;
      text.remove_prefix(found.size());
    } else {
      out.append(text.front() == '%' ? 2 : 1, text.front());
      text.remove_prefix(1);
    }
  return out;
}

std::string_view unsupported_variable(std::string_view text) {
  while (!text.empty()) {
    const auto found = variables::at_start(text);
    if (!found.empty() && !variables::is_listed(found))
      return found;
    text.remove_prefix(std::max(found.size(), std::size_t{1}));
  }
  return {};
}

} // namespace muster::xds
