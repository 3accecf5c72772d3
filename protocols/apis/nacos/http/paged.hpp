#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/text.hpp"
#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/paging.hpp"
#include "protocols/base/text/words.hpp"

/// Pagination in Nacos' request and response formats.
namespace muster::nacos {

/// Reads `pageNo` and `pageSize`, which are both optional. A value below 1 is
/// an error, or counts as 1 if `is_lenient`, as in the naming APIs before v3.
inline or_error<common::page> read_page(const common::params& params,
                                        std::size_t usual_size,
                                        bool is_lenient = false) {
  common::page out{1, usual_size};
  for (const auto& [name, into] :
       {std::pair{"pageNo", &out.number}, {"pageSize", &out.size}}) {
    const auto text = common::trim(params.get(name));
    if (text.empty())
      continue;
    const auto value = parse_number<std::int32_t>(text);
    if (!value)
      return refuse(not_a_number(text));
    if (*value < 1 && !is_lenient)
      return refuse(invalid("Required parameter '" + std::string(name)
                            + "' should be positive integer, current is "
                            + std::string(text)));
    *into = static_cast<std::size_t>(std::max(*value, 1));
  }
  return out;
}

/// `items` is a JSON array.
inline std::string page_json(const common::page& which, std::size_t total,
                             std::string_view items) {
  std::string out;
  common::json_out(out)
      .object()
      .member("totalCount", total)
      .member("pageNumber", which.number)
      .member("pagesAvailable", (total + which.size - 1) / which.size)
      .member_raw("pageItems", items)
      .end();
  return out;
}

} // namespace muster::nacos
