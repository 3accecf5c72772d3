#include "protocols/base/validation/secret_changes.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "actors/core/base/ascii.hpp"

namespace muster::validation {

namespace {
namespace comparing {

/// A secret's name, and the text before it up to the start of the previous
/// line. That often has the name of its section or list item.
using context = std::pair<std::string_view, std::string_view>;

struct namesakes {
  std::vector<std::string_view> values;
  std::set<std::string_view> distinct;
};

struct secret_index {
  explicit secret_index(const text_with_secrets& version) {
    std::size_t previous_end = 0;
    for (const auto& [place, name] : version.secrets) {
      auto before = text_span{previous_end, place.begin}.in(version.text);
      const auto own_line = before.rfind('\n');
      if (own_line != before.npos)
        before.remove_prefix(before.substr(0, own_line).rfind('\n') + 1);
      const auto value = place.in(version.text);
      contexts.emplace_back(name, ascii::trim_space(before));
      by_context[contexts.back()].push_back(value);
      by_name[name].values.push_back(value);
      by_name[name].distinct.insert(value);
      values.insert(value);
      previous_end = place.end;
    }
  }

  std::vector<context> contexts;
  std::map<context, std::vector<std::string_view>> by_context;
  std::map<std::string_view, namesakes> by_name;
  std::set<std::string_view> values;
};

secret_change change_if(bool differs) {
  return differs ? secret_change::certain : secret_change::none;
}

} // namespace comparing
} // namespace

std::vector<secret_change> compare_secrets(const text_with_secrets& earlier,
                                           const text_with_secrets& later) {
  using namespace comparing;
  secret_index before(earlier);
  secret_index after(later);
  std::map<std::string_view, std::size_t> seen;
  std::vector<secret_change> out;
  for (const auto& [place, name] : later.secrets) {
    const auto value = place.in(later.text);
    const auto& own_context = after.contexts[out.size()];
    const auto& in_context = before.by_context[own_context];
    const auto& named = before.by_name[name];
    const auto position = seen[name]++;
    if (earlier.is_parsed != later.is_parsed || named.values.empty())
      out.push_back(
          change_if(!before.values.empty() && !before.values.contains(value)));
    else if (in_context.size() == 1
             && after.by_context[own_context].size() == 1)
      out.push_back(change_if(in_context.front() != value));
    else if (named.values.size() == after.by_name[name].values.size())
      out.push_back(change_if(named.values[position] != value));
    else if (named.distinct.size() > 1 && named.distinct.contains(value))
      out.push_back(secret_change::possible);
    else
      out.push_back(change_if(!named.distinct.contains(value)));
  }
  return out;
}

} // namespace muster::validation
