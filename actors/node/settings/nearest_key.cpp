#include "actors/node/settings/nearest_key.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/security_rows.hpp"
#include "actors/support/settings/values.hpp"

namespace muster::keys {
namespace {

using name_levels = std::vector<std::string>;

/// The search takes quadratic time in the number of levels.
constexpr std::size_t name_levels_max = 16;

/// Names that people guess for a switch, and that no edit leads to.
constexpr std::pair<std::string_view, std::string_view> guessed_names[] = {
    {"auth", "core.auth.enabled"},
    {"coreauth", "core.auth.enabled"},
    {"security", "security.mode"},
    {"securitystrict", "security.mode"},
    {"strict", "security.mode"},
    {"strictmode", "security.mode"},
    {"securitystrictmode", "security.mode"},
};

/// Lower-case letters and digits of each level, without the product's prefix.
/// This also drops what cannot be seen, such as indentation by U+00A0.
name_levels levels_of(std::string_view name) {
  const char separator = name.contains('.') ? '.' : '_';
  name_levels out;
  for (const auto part : split(name, separator)) {
    auto level = ascii::lower(part);
    std::erase_if(level, [](unsigned char c) { return std::isalnum(c) == 0; });
    const bool is_prefix =
        level == "muster" || level == "batata" || level == "nacos";
    if (!level.empty() && !(is_prefix && out.empty()))
      out.push_back(std::move(level));
  }
  return out;
}

/// The flattened name without its levels from `from` up to `to`.
std::string without_levels(const name_levels& levels, std::size_t from,
                           std::size_t to) {
  std::string out;
  for (std::size_t at = 0; at < levels.size(); ++at)
    if (at < from || at >= to)
      out += levels[at];
  return out;
}

/// A flattened name of a setting, complete or with some levels left out.
struct name_form {
  std::string flat;
  const row* key = nullptr;
  std::size_t missing_levels = 0;
  bool lacks_inner_levels = false;
  std::size_t typos_max = 0;
};

struct form_index {
  std::vector<name_form> forms;
  std::set<std::string> sections;

  void add(const row& key, std::string_view name) {
    const auto levels = levels_of(name);
    const auto count = levels.size();
    const auto add_form = [&](std::size_t from, std::size_t to) {
      auto flat = without_levels(levels, from, to);
      // With more typos, other words would match: `cors.enabled` for
      // `core.enabled`, or `server.host` for `server.port`.
      std::size_t typos = flat.size() < 10 || levels.back().size() < 5 ? 1 : 2;
      if (from > 0 || flat.size() < 5)
        typos = 0;
      forms.push_back({std::move(flat), &key, to - from, from > 0, typos});
    };
    add_form(0, 0);
    // A single word, such as `enabled`, is too ambiguous.
    const bool has_long_leaf = name.substr(name.rfind('.') + 1).contains('-');
    for (std::size_t from = 0; from < count; ++from)
      for (auto to = from + 1; to < count; ++to)
        if (count - (to - from) > 1 || has_long_leaf)
          add_form(from, to);
    if (name == first_name(key))
      for (std::size_t depth = 0; depth < count; ++depth)
        sections.insert(without_levels(levels, depth, count));
  }
};

const form_index& all_forms() {
  static const form_index index = [] {
    form_index out;
    for (const auto& key : table())
      // Without its level NAME, a provider's row resembles unrelated settings.
      if (key.does == effect::effective && !is_per_provider(key))
        for (const auto name : split(key.names, '|'))
          out.add(key, name);
    return out;
  }();
  return index;
}

/// Returns the number of typos, or nullopt if `written` is another name.
std::optional<std::size_t> count_typos(std::string_view written,
                                       const name_form& form) {
  const auto limit = form.typos_max;
  const auto typos = edit_distance(written, form.flat, limit);
  // Two edits turn a short first word into another one: xds, dns, tls.
  if (typos > limit
      || (typos == 2
          && edit_distance(written.substr(0, 3), form.flat.substr(0, 3), 1)
                 > 1))
    return std::nullopt;
  return typos;
}

/// Keeps the best match among the readings of one written name.
class match_search {
public:
  explicit match_search(std::string_view value) : value_(value) {}

  /// `written` is the name without `surplus` of its levels; `admits` filters
  /// the forms that it is compared with.
  template <class Filter>
  void compare(const std::string& written, std::size_t surplus, Filter admits) {
    for (const auto& form : all_forms().forms) {
      const auto typos = count_typos(written, form);
      if (!typos || !admits(form))
        continue;
      const auto moved = surplus + form.missing_levels;
      // Of two equally near settings the protection wins, to fail closed.
      const std::pair cost{*typos + moved, !is_protection(*form.key)};
      if ((!best_ || cost < best_cost_) && (moved == 0 || accepts(*form.key))) {
        best_ = near_match{form.key, moved == 0};
        best_cost_ = cost;
      }
    }
  }

  bool accepts(const row& key) const {
    settings scratch;
    return value_.empty() || !assign(key, value_, scratch);
  }

  const std::optional<near_match>& best() const { return best_; }

private:
  std::string_view value_;
  std::optional<near_match> best_;
  std::pair<std::size_t, bool> best_cost_;
};

/// The setting that a guessed name, or the value `strict`, points to.
const row* guessed_row(const name_levels& levels, std::string_view value) {
  const auto flat = without_levels(levels, 0, 0);
  const bool is_strict = ascii::lower(value) == "strict";
  for (const auto& [guess, name] : guessed_names)
    if (flat == guess && (is_strict || values::flag(value)))
      return find(name);
  // A module's section in place of its switch.
  if (const auto* key = find(flat + "enabled");
      key != nullptr && key->needs_value && (is_strict || values::flag(value)))
    return key;
  const bool names_mode = std::ranges::any_of(levels, [](const auto& level) {
    return level == "mode" || edit_distance(level, "security", 2) <= 2;
  });
  return is_strict && names_mode ? find("security.mode") : nullptr;
}

/// Whether Spring, Nacos or Batata have TLS settings below this name, for
/// connections that Muster does not have.
bool has_foreign_tls(const name_levels& levels) {
  const auto& top = levels.front();
  if (top == "remote")
    return std::ranges::any_of(levels, [](const std::string& level) {
      return level == "cluster" || level == "peer" || level == "client";
    });
  return top == "management" || top == "spring" || top == "mesh"
         || top == "xds";
}

/// Compares the name without each run of its levels.
void search_surplus(const name_levels& levels, bool has_family,
                    match_search& search) {
  const auto count = levels.size();
  const bool is_foreign = has_foreign_tls(levels);
  for (std::size_t from = 0; from < count; ++from)
    for (auto to = from + 1; to <= count && to - from < count; ++to) {
      // Nacos has core.auth.plugin.nacos.token.cache.enable, for example.
      if (has_family && from > 0 && to < count)
        continue;
      // A block below the wrong parent: naming.auth.enabled.
      const bool below_section =
          from == 0
          && all_forms().sections.contains(without_levels(levels, to, count));
      const auto rest = without_levels(levels, from, to);
      search.compare(rest, to - from, [&](const name_form& form) {
        const auto& key = *form.key;
        if (is_foreign && (!is_protection(key) || key.names.contains("tls.")))
          return false;
        if (form.missing_levels == 0)
          return from == 0 || rest == form.flat;
        return below_section && !form.lacks_inner_levels && is_protection(key)
               && (!has_family || rest == form.flat);
      });
    }
}

} // namespace

std::optional<near_match> nearest(std::string_view name,
                                  std::string_view value) {
  const auto levels = levels_of(name);
  if (levels.empty() || levels.size() > name_levels_max)
    return std::nullopt;
  if (const auto* guessed = guessed_row(levels, value))
    return near_match{guessed, false};
  match_search search(value);
  search.compare(without_levels(levels, 0, 0), 0,
                 [](const name_form&) { return true; });
  search_surplus(levels, is_in_family(name), search);
  return search.best();
}

bool is_section(std::string_view name) {
  return all_forms().sections.contains(without_levels(levels_of(name), 0, 0));
}

} // namespace muster::keys
