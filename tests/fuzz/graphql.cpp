// GraphQL's requests: a query, and behind a zero byte its variables.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <boost/json/parse.hpp>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/conflux/graphql/plan.hpp"

namespace graphql = muster::conflux::graphql;
namespace json = boost::json;

/// A fault is text. A plan keeps to its bounds, and what it asks of the schema
/// can be answered.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view all{reinterpret_cast<const char*>(data), size};
  const auto query = all.substr(0, all.find('\0'));
  json::object variables;
  if (query.size() < size) {
    json::error_code ignored;
    const auto given = json::parse(all.substr(query.size() + 1), ignored);
    if (given.is_object())
      variables = given.get_object();
  }
  const auto plan = graphql::make_plan(query, "", variables);
  if (!plan) {
    if (plan.error().message.empty() || !muster::is_utf8(plan.error().message))
      std::abort();
    return 0;
  }
  if (plan->roots.size() > graphql::root_fields_max)
    std::abort();
  graphql::response_builder answer;
  for (const auto& root : plan->roots)
    if (root.declared->name == "__schema")
      answer.add(root, graphql::described_schema());
  if (!answer.is_full() && answer.finish().contains("errors"))
    std::abort();
  return 0;
}
