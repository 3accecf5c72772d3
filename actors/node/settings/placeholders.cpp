#include <algorithm>
#include <unordered_map>
#include <vector>

#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/source.hpp"

namespace muster::source {
namespace {

constexpr int nesting_max = 16;
constexpr std::size_t value_bytes_max = 1024 * 1024;

/// Position of the brace that closes the one before `from`, or npos.
std::size_t closing_brace(std::string_view text, std::size_t from) {
  int open = 1;
  for (auto at = from; at < text.size(); ++at) {
    if (text.substr(at, 2) == "${")
      ++open;
    else if (text[at] == '}' && --open == 0)
      return at;
  }
  return std::string_view::npos;
}

/// Knows all names that a placeholder may mean.
class expander {
public:
  expander(const entries& all, const process_environment& variables) {
    for (const auto& [name, value] : variables)
      variables_.emplace(name, value);
    for (const auto& each : all)
      keys_.insert_or_assign(keys::flatten(each.key), each);
  }

  result<std::string> expand(const entry& each) {
    auto name = keys::flatten(each.key);
    const auto* key = keys::find(each.key);
    is_secret_ = key != nullptr && key->hidden;
    open_.clear();
    if (keys_.at(name).value == each.value)
      open_.push_back(std::move(name));
    return expand(each.value, 0);
  }

private:
  result<std::string> expand(std::string_view text, int depth) {
    std::string out;
    for (;;) {
      const auto open = text.find("${");
      out += text.substr(0, open);
      if (out.size() > value_bytes_max)
        return fail(errc::invalid_argument,
                    "the value is too large after expanding placeholders");
      if (open == text.npos)
        return out;
      const auto close = closing_brace(text, open + 2);
      if (close == text.npos)
        return fail(errc::invalid_argument, "'${' without '}'");
      auto value = replace(text.substr(open + 2, close - open - 2), depth);
      if (!value)
        return value;
      out += *value;
      text.remove_prefix(close + 1);
    }
  }

  /// A password may happen to contain `${…}`, so in a secret only a name in the
  /// style of an environment variable is quoted.
  std::string placeholder(const std::string& name) const {
    const bool is_variable =
        name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == name.npos;
    return "placeholder ${" + (is_secret_ && !is_variable ? "(hidden)" : name) + "}";
  }

  /// `body` is what stands between the braces.
  result<std::string> replace(std::string_view body, int depth) {
    const auto colon = body.find(':');
    const std::string name(body.substr(0, colon));
    if (depth == nesting_max)
      return fail(errc::invalid_argument,
                  placeholder(name) + " refers to itself");
    // A variable that is set but empty counts as not set, as the scripts of
    // Nacos' Docker image have it.
    if (const auto at = variables_.find(name);
        at != variables_.end() && !at->second.empty())
      return at->second;
    const auto flat = keys::flatten(name);
    const bool is_open = std::ranges::find(open_, flat) != open_.end();
    if (const auto at = keys_.find(flat); at != keys_.end() && !is_open) {
      if (!at->second.problem.empty())
        return fail(errc::invalid_argument,
                    placeholder(name) + ": " + at->second.problem);
      if (at->second.is_literal)
        return at->second.value;
      open_.push_back(flat);
      auto value = expand(at->second.value, depth + 1);
      open_.pop_back();
      return value;
    }
    if (colon != body.npos)
      return expand(body.substr(colon + 1), depth + 1);
    return fail(errc::invalid_argument,
                placeholder(name) + " "
                    + (is_open ? "refers to itself"
                               : "is not defined; set it, or give a default as "
                                 "${NAME:default}"));
  }

  std::unordered_map<std::string, std::string> variables_;
  std::unordered_map<std::string, entry> keys_;
  /// Flattened names of the keys whose values are being expanded.
  std::vector<std::string> open_;
  bool is_secret_ = false;
};

} // namespace

void expand_placeholders(entries& all, const process_environment& variables) {
  const auto has = [](const entry& each) {
    return !each.is_literal && each.value.find("${") != std::string::npos;
  };
  if (std::ranges::none_of(all, has))
    return;
  expander names(all, variables);
  for (auto& each : all) {
    if (!has(each))
      continue;
    auto value = names.expand(each);
    if (value)
      each.value = std::move(*value);
    else
      each.problem = value.error().message;
  }
}

} // namespace muster::source
