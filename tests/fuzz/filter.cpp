// Consul's filter expressions, as they come in queries and binding rules.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/expression.hpp"
#include "tests/unit/protocols/base/filter/shapes.hpp"

using muster::filter::expression;
using shapes::instance;

/// An error is text. What is an expression is one in parentheses, too, and
/// `not` turns its answer round, unless that passes a bound.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  static const auto instances = shapes::instances();
  const std::string text{reinterpret_cast<const char*>(data), size};
  const auto parsed = expression<instance>::parse(text);
  if (!parsed) {
    if (parsed.error().message.empty()
        || !muster::is_utf8(parsed.error().message))
      std::abort();
    return 0;
  }
  if (parsed->matches_everything() != text.empty())
    std::abort();
  const auto opposite = expression<instance>::parse("not (" + text + ")");
  if (text.empty())
    return 0;
  if (!opposite) {
    const std::string_view why = opposite.error().message;
    if (!why.starts_with("Nested") && !why.starts_with("Longer"))
      std::abort();
    return 0;
  }
  for (const auto& each : instances)
    if (parsed->matches(each) == opposite->matches(each))
      std::abort();
  return 0;
}
