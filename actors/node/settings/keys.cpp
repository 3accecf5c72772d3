#include "actors/node/settings/keys.hpp"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/settings/values.hpp"

namespace muster::keys {
namespace {

/// One spelling for all texts that the row reads as the same value.
std::string normal_value(const row& key, std::string_view value) {
  if (!key.choices.empty()) {
    auto word = ascii::lower(value);
    for (const auto choice : split(key.choices, '|'))
      if (choice.starts_with(word + "="))
        return std::string(choice.substr(word.size() + 1));
    return word;
  }
  if (const auto flag = values::flag(value);
      flag && key.shape == "true or false")
    return *flag ? "true" : "false";
  if (const auto number = values::size(value); number && key.high != 0)
    return std::to_string(*number);
  return std::string(value);
}

/// Lower-case parts of a name, without the product's prefix.
std::vector<std::string> segments(std::string_view name) {
  std::vector<std::string> parts(1);
  for (const char c : ascii::lower(name)) {
    if (c != '.' && c != '_' && c != '-' && c != '[' && c != ']')
      parts.back() += c;
    else if (!parts.back().empty())
      parts.emplace_back();
  }
  if (parts.back().empty())
    parts.pop_back();
  const bool prefixed
    = parts.size() > 1
      && (parts[0] == "muster" || parts[0] == "batata" || parts[0] == "nacos");
  if (prefixed)
    parts.erase(parts.begin());
  return parts;
}

struct family {
  std::vector<std::string> head;
  const row* key;
};

struct name_index {
  std::unordered_map<std::string, const row*> exact;
  std::vector<family> families; ///< longest head first
};

name_index make_index() {
  name_index index;
  for (const auto& key : table())
    for (auto name : split(key.names, '|')) {
      if (name.ends_with(".*"))
        index.families.push_back({segments(name.substr(0, name.size() - 2)),
                                  &key});
      else
        index.exact.emplace(flatten(name), &key);
    }
  std::ranges::stable_sort(index.families, [](const auto& a, const auto& b) {
    return a.head.size() > b.head.size();
  });
  return index;
}

const name_index& all_names() {
  static const name_index index = make_index();
  return index;
}

constexpr std::string_view any_provider = "NAME";

/// A name with `NAME` in place of its login provider, and that provider.
struct provider_pattern {
  std::string pattern;
  std::string provider;
};

/// The provider is one level, so variables cannot name one that contains '_'.
std::optional<provider_pattern> split_provider(std::string_view name) {
  auto levels = split(name, name.contains('.') ? '.' : '_');
  for (std::size_t at = 0; at + 2 < levels.size(); ++at)
    if (ascii::equal_ignoring_case(levels[at], "providers")) {
      auto provider = ascii::lower(levels[at + 1]);
      levels[at + 1] = any_provider;
      return provider_pattern{join(levels, "."), std::move(provider)};
    }
  return std::nullopt;
}

const row* find_exact_row(std::string_view name) {
  const auto& exact = all_names().exact;
  auto found = exact.find(flatten(name));
  if (found == exact.end())
    if (const auto parts = split_provider(name))
      found = exact.find(flatten(parts->pattern));
  return found == exact.end() ? nullptr : found->second;
}

} // namespace

std::string flatten(std::string_view name) {
  std::string flat;
  for (const auto& part : segments(name))
    flat += part;
  return flat;
}

const row* find(std::string_view name) {
  if (const auto* exact = find_exact_row(name))
    return exact;
  const auto& index = all_names();
  const auto parts = segments(name);
  for (const auto& [head, key] : index.families)
    if (parts.size() > head.size()
        && std::equal(head.begin(), head.end(), parts.begin()))
      return key;
  return nullptr;
}

bool is_in_family(std::string_view name) {
  return find_exact_row(name) == nullptr && find(name) != nullptr;
}

std::string_view first_name(const row& key) {
  return key.names.substr(0, key.names.find('|'));
}

bool same_value(const row& key, std::string_view one, std::string_view other) {
  return normal_value(key, one) == normal_value(key, other);
}

std::string display_name(const row& key) {
  return "muster." + std::string(first_name(key));
}

bool is_per_provider(const row& key) {
  return key.names.starts_with("core.auth.oauth.providers.NAME.");
}

std::string provider_in(std::string_view name) {
  const auto parts = split_provider(name);
  return parts ? parts->provider : std::string();
}

std::string given_name(const row& key, std::string_view written) {
  auto name = display_name(key);
  if (is_per_provider(key))
    name.replace(name.find(any_provider), any_provider.size(),
                 provider_in(written));
  return name;
}

std::string listing() {
  std::string out;
  const auto add = [&](std::string_view kind, std::string_view name) {
    out += kind;
    out += name;
  };
  for (const auto& key : table())
    for (const auto name : split(key.names, '|')) {
      add("known ", name);
      out += '\n';
      if (key.does != effect::effective)
        continue;
      add("setting ", name);
      out += '\n';
      if (key.choices.empty())
        continue;
      for (const auto choice : split(key.choices, '|')) {
        add("setting ", name);
        add("=", choice.substr(0, choice.find('=')));
        out += '\n';
      }
    }
  return out;
}

std::optional<std::string> assign(const row& key, std::string_view value,
                                  settings& into) {
  if (!value.empty() && value == key.means_zero)
    value = "0";
  if (key.set == nullptr || key.set(into, value, key))
    return std::nullopt;
  if (!key.choices.empty()) {
    std::string wanted = "one of";
    for (auto choice : split(key.choices, '|'))
      wanted += " " + std::string(choice.substr(0, choice.find('=')));
    return wanted;
  }
  std::string wanted(key.shape);
  if (key.high != 0)
    wanted += " from " + std::to_string(key.low) + " to "
              + std::to_string(key.high);
  return wanted;
}

std::optional<std::string> assign_written(const row& key,
                                          std::string_view written,
                                          std::string_view value,
                                          settings& into) {
  if (!is_per_provider(key))
    return assign(key, value, into);
  auto& provider = into.oauth.providers[provider_in(written)];
  settings scratch;
  scratch.edit<oidc_settings>() = provider;
  auto expected_form = assign(key, value, scratch);
  provider = scratch.of<oidc_settings>();
  return expected_form;
}

} // namespace muster::keys
