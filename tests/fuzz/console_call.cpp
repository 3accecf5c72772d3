// What the console's page sends: calls as JSON, and cookies.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "protocols/apis/console/call.hpp"
#include "protocols/base/http/cookies.hpp"

using namespace muster;

/// The fields of a form read back from the body that was made of them.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  http::request asked;
  asked.headers.emplace_back("Cookie", text);
  if (http::cookie_of(asked, "a").contains(';'))
    std::abort();
  const auto json = common::parse_json(text);
  if (!json)
    return 0;
  static_cast<void>(console::read_calls(**json, 4));
  const auto call = console::read_call(**json);
  const auto* form = (*json)->find("form");
  common::params read;
  if (!call || form == nullptr || !read.parse(call->body))
    return 0;
  if (read.all().size() != form->members().size())
    std::abort();
  auto pair = read.all().begin();
  for (const auto& member : form->members())
    if (*pair++ != common::params::entry{member.name, member.value.text()})
      std::abort();
  return 0;
}
