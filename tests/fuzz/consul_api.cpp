// Requests to Consul's API, one a line: method, front of a route, what fills it
// with a query, and the body, separated by blanks.
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/base/text/json.hpp"
#include "tests/harness/support/consul_api.hpp"

using namespace muster;

namespace {

std::string_view take(std::string_view& from, char until) {
  const auto out = from.substr(0, from.find(until));
  from.remove_prefix(std::min(out.size() + 1, from.size()));
  return out;
}

} // namespace

/// No handler throws, what says that it is JSON is that, and what is refused
/// changes nothing.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  constexpr int requests_max = 30;
  std::string_view text(reinterpret_cast<const char*>(data), size);
  test::consul_api node;
  node.api_context.acl_enabled = true;
  node.api_context.reload = [] {};
  node.secret = "aaaaaaaa-0000-4000-8000-000000000001";
  node.ask("PUT", "/v1/acl/bootstrap", "",
           R"({"BootstrapSecret":")" + node.secret + "\"}");
  for (int n = 0; n < requests_max && !text.empty(); ++n) {
    auto line = take(text, '\n');
    const auto method = take(line, ' ');
    const auto pattern = take(line, ' ');
    const auto target = to_utf8(take(line, ' '));
    node.changed.Clear();
    const auto said = node.ask(method, pattern, target, line);
    if (said.status >= 400 && !node.changed.rows().empty())
      std::abort();
    if (said.type == consul::v1::json_type
        && !common::parse_json(consul::v1::pretty(said.body)))
      std::abort();
  }
  return 0;
}
