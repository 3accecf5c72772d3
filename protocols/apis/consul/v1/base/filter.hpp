#pragma once

#include <functional>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/base/filter/expression.hpp"

namespace muster::consul::v1 {

/// Compiles `?filter=` to a predicate, which sees a `Thing` through `row_of`.
template <class Thing, class RowOf>
std::function<bool(const Thing&)> read_filter(const call& c, RowOf row_of) {
  using row = std::invoke_result_t<RowOf, const Thing&>;
  auto read = filter::parse_query<row>(c.get("filter"));
  if (!read)
    refuse(500, std::move(read.error().message));
  if (read->matches_everything())
    return [](const Thing&) { return true; };
  return [asked = std::move(*read), row_of](const Thing& one) {
    return asked.matches(row_of(one));
  };
}

} // namespace muster::consul::v1
