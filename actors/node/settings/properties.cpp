#include "actors/core/base/properties.hpp"

#include "actors/node/settings/source.hpp"

namespace muster::source {

result<entries> parse_properties(std::string_view text,
                                 const std::string& name) {
  const auto place = [&](int line) {
    return name + ":" + std::to_string(line);
  };
  entries out;
  const auto bad_line = read_properties(text, [&](property one) {
    out.push_back({std::move(one.key), std::move(one.value), place(one.line)});
  });
  if (bad_line)
    return fail(errc::invalid_argument,
                place(*bad_line) + ": malformed \\u escape");
  return out;
}

} // namespace muster::source
