#include "protocols/base/validation/masking.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/base/validation/escaped_secrets.hpp"
#include "protocols/base/validation/outline.hpp"
#include "protocols/base/validation/secret_changes.hpp"
#include "protocols/base/validation/secret_text.hpp"

namespace muster::validation {

namespace {
namespace masking {

/// Each path repeats its parents' keys, so a small text can need much memory.
constexpr std::size_t path_bytes_max = std::size_t{32} << 20U;

std::optional<std::vector<std::string>> paths_of(const outline& parsed) {
  std::vector<std::string> out;
  std::size_t bytes = 0;
  for (const auto& each : parsed.fields) {
    auto path = each.parent == no_field ? std::string() : out[each.parent];
    path.append(path.empty() || each.key.empty() ? "" : ".").append(each.key);
    if ((bytes += path.size()) > path_bytes_max)
      return std::nullopt;
    out.push_back(std::move(path));
  }
  return out;
}

bool has_suffix(std::string_view key, std::string_view suffix) {
  return ascii::equal_ignoring_case(
      key.substr(key.size() - std::min(key.size(), suffix.size())), suffix);
}

std::vector<found_secret> secrets_at(const secret_keys& keys,
                                     std::string_view text, text_span place,
                                     escapes escaping, text_kind kind) {
  const auto plain = unescaped(place.in(text), escaping);
  auto out = find_secrets(keys, plain.text, kind);
  for (auto& secret : out)
    secret.place = {place.begin + plain.offsets[secret.place.begin],
                    place.begin + plain.offsets[secret.place.end]};
  return out;
}

/// Its backslashes may or may not be escapes.
std::vector<found_secret> secrets_in_unparsed(const secret_keys& keys,
                                              std::string_view text) {
  const text_span all{
      text.size() - common::without_byte_order_mark(text).size(), text.size()};
  auto out = secrets_at(keys, text, all, escapes::none, text_kind::free);
  if (text.contains('\\'))
    for (auto& secret :
         secrets_at(keys, text, all, escapes::backslashes, text_kind::free))
      out.push_back(std::move(secret));
  return out;
}

/// Finds the secrets of a text that has an outline.
class field_search {
public:
  field_search(const secret_keys& keys, std::string_view text,
               const outline& parsed, const std::vector<std::string>& paths)
      : keys_(keys), text_(text), parsed_(parsed), paths_(paths),
        is_secret_(paths.size()) {}

  version_secrets run() {
    mark_by_keys();
    mark_named_values();
    mark_arguments();
    for (std::size_t at = 0; const auto& each : parsed_.fields) {
      const auto number = at++;
      scan(each.key_place, each.escaping, text_kind::value, "key");
      if (each.value.is_empty())
        continue;
      if (is_secret_[number])
        found_.push_back({each.value, paths_[number]});
      else
        scan(with_scheme(each.value), each.escaping, text_kind::value,
             paths_[number]);
    }
    hide_comments_beside_secrets();
    hide_comments_among_secrets();
    for (const auto& comment : parsed_.comments)
      scan(comment, escapes::backslashes, text_kind::free, "comment");
    return {.is_parsed = true, .all = std::move(found_)};
  }

private:
  /// In properties, the scheme of a URL that is alone on its line is the key.
  text_span with_scheme(text_span value) const {
    const bool is_split =
        value.begin != 0 && text_.substr(value.begin - 1).starts_with("://");
    return {value.begin - (is_split ? 1 : 0), value.end};
  }

  /// Also marks its descendants, and what their aliases repeat.
  void mark(std::size_t number) {
    const auto& fields = parsed_.fields;
    for (std::vector roots{number}; !roots.empty();) {
      const auto root = roots.back();
      roots.pop_back();
      if (is_secret_[root])
        continue;
      auto at = root;
      do {
        if (!is_secret_[at] && fields[at].alias_of != no_field)
          roots.push_back(fields[at].alias_of);
        is_secret_[at] = true;
      } while (++at < fields.size() && fields[at].parent != no_field
               && fields[at].parent >= root);
    }
  }

  void mark_by_keys() {
    // What an alias repeats has further paths.
    std::vector<bool> is_repeated(paths_.size());
    for (const auto& each : parsed_.fields)
      if (each.alias_of != no_field)
        is_repeated[each.alias_of] = true;
    for (std::size_t at = 0; const auto& each : parsed_.fields) {
      if (each.parent != no_field && is_repeated[each.parent])
        is_repeated[at] = true;
      if (!each.key.empty()
          && (keys_.matches(each.key) || keys_.matches_path(paths_[at])
              || (is_repeated[at] && keys_.may_match(each.key))))
        mark(at);
      ++at;
    }
  }

  /// As in `{name: DB_PASSWORD, value: x}` or `<entry key="password">x`.
  void mark_named_values() {
    const auto& fields = parsed_.fields;
    std::set<std::size_t> named;
    for (const auto& each : fields) {
      if (each.parent == no_field || each.value.is_empty())
        continue;
      const auto& owner = each.key.empty() ? fields[each.parent] : each;
      if ((has_suffix(owner.key, "name") || has_suffix(owner.key, "key")
           || owner.key == "id")
          && keys_.matches(each.value.in(text_)))
        named.insert(owner.parent);
    }
    for (std::size_t at = 0; const auto& each : fields) {
      if (each.parent != no_field && named.contains(each.parent)
          && (each.key.empty() || has_suffix(each.key, "value")))
        mark(at);
      ++at;
    }
  }

  /// As in `["--password", "x"]`. In XML, an element is between the two.
  void mark_arguments() {
    const auto& fields = parsed_.fields;
    for (std::size_t at = 0; at + 1 < fields.size(); ++at) {
      const auto flag = fields[at].value.in(text_);
      if (!fields[at].key.empty() || !flag.starts_with('-')
          || !ascii::is_made_of(flag, "-_.")
          || !keys_.matches(ascii::trim(flag, "-")))
        continue;
      const auto parent = fields[at].parent;
      if (const auto next = fields[at + 1].parent;
          next == parent
          || (!fields[at + 1].key.empty()
              && fields[at + 1].key == fields[parent].key))
        mark(at + 1);
    }
  }

  void hide_comment(text_span comment) {
    const auto written = comment.in(text_);
    const auto begin = written.find_first_not_of("#! \t\r\n");
    if (begin != written.npos)
      found_.push_back(
          {{comment.begin + begin,
            comment.begin + written.find_last_not_of(" \t\r\n") + 1},
           "comment"});
  }

  /// Such a comment often has the secret's former value.
  void hide_comments_beside_secrets() {
    std::vector<std::size_t> ends;
    ends.reserve(found_.size());
    for (const auto& secret : found_)
      ends.push_back(secret.place.end);
    for (std::size_t at = 0; const auto& each : parsed_.fields)
      if (is_secret_[at++] && !each.key_place.is_empty())
        ends.push_back(each.key_place.end);
    std::ranges::sort(ends);
    auto next = ends.begin();
    std::size_t line_end = 0;
    for (const auto& comment : parsed_.comments) {
      for (; next != ends.end() && *next <= comment.begin; ++next)
        if (*next > line_end)
          line_end = text_.find_first_of("\r\n", *next);
      if (comment.begin < line_end)
        hide_comment({comment.begin, std::min(comment.end, line_end)});
    }
  }

  /// Where a secret's own key is not masked, as in a list, a former value that
  /// is commented out has no mark either.
  void hide_comments_among_secrets() {
    std::map<std::size_t, bool> has_unmarked_secret; ///< by a value's position
    if (!parsed_.comments.empty())
      for (std::size_t at = 0; const auto& each : parsed_.fields)
        if (const bool is_secret = is_secret_[at++]; !each.value.is_empty())
          has_unmarked_secret[each.value.begin] =
              is_secret && !keys_.may_match(each.key);
    for (const auto& comment : parsed_.comments) {
      const auto after = has_unmarked_secret.lower_bound(comment.begin);
      if ((after != has_unmarked_secret.end() && after->second)
          || (after != has_unmarked_secret.begin() && std::prev(after)->second))
        hide_comment(comment);
    }
  }

  void scan(text_span place, escapes escaping, text_kind kind,
            std::string_view name) {
    if (place.is_empty())
      return;
    // A value can have many secrets, each of which gets a copy of the name.
    constexpr std::size_t name_bytes_max = 256;
    name.remove_prefix(name.size() - std::min(name.size(), name_bytes_max));
    for (const auto& secret : secrets_at(keys_, text_, place, escaping, kind))
      found_.push_back({secret.place, std::string(name) + ' ' + secret.name});
  }

  const secret_keys& keys_;
  std::string_view text_;
  const outline& parsed_;
  const std::vector<std::string>& paths_;
  std::vector<bool> is_secret_;
  std::vector<found_secret> found_;
};

std::optional<outline> outline_by_rules(const masking_rules& rules,
                                        std::string_view text) {
  if (const auto format = format_named(rules.format).value_or("text");
      format != "text")
    return outline_of(format, text);
  for (const auto* guess : {"json", "xml", "yaml"})
    if (auto parsed = outline_of(guess, text))
      return parsed;
  return std::nullopt;
}

version_secrets secrets_of(const masking_rules& rules, const secret_keys& keys,
                           std::string_view text) {
  const auto parsed = outline_by_rules(rules, text);
  if (const auto paths = parsed ? paths_of(*parsed) : std::nullopt)
    return field_search(keys, text, *parsed, *paths).run();
  return {.all = secrets_in_unparsed(keys, text)};
}

void merge_overlaps(std::vector<found_secret>& secrets) {
  std::ranges::stable_sort(secrets, {}, [](const found_secret& secret) {
    return secret.place.begin;
  });
  std::vector<found_secret> out;
  for (auto& secret : secrets)
    if (!out.empty() && secret.place.begin <= out.back().place.end)
      out.back().place.end = std::max(out.back().place.end, secret.place.end);
    else
      out.push_back(std::move(secret));
  secrets = std::move(out);
}

std::string masked(const masking_rules& rules, const text_with_secrets& version,
                   const text_with_secrets& earlier) {
  const auto changes = compare_secrets(earlier, version);
  std::string out;
  std::size_t copied = 0;
  for (std::size_t at = 0; const auto& secret : version.secrets) {
    out.append(text_span{copied, secret.place.begin}.in(version.text))
        .append(rules.placeholder);
    if (const auto change = changes[at++]; change != secret_change::none)
      out += change == secret_change::certain ? " (changed)"
                                              : " (may have changed)";
    copied = secret.place.end;
  }
  return out.append(version.text.substr(copied));
}

} // namespace masking
} // namespace

bool mask_secrets(const masking_rules& rules, std::span<std::string> versions) {
  using namespace masking;
  const secret_keys keys(rules.masks);
  std::vector<version_secrets> secrets;
  for (const auto& text : versions)
    secrets.push_back(secrets_of(rules, keys, text));
  for (auto& version : secrets)
    merge_overlaps(version.all);
  find_escaped_secrets(versions, secrets);
  for (auto& version : secrets)
    merge_overlaps(version.all);
  const auto version_at = [&](std::size_t at) {
    return text_with_secrets{versions[at], secrets[at].all,
                             secrets[at].is_parsed};
  };
  // From the newest, because each is compared with the text before it.
  for (auto at = versions.size(); at-- > 0;)
    versions[at] = masked(rules, version_at(at),
                          at == 0 ? text_with_secrets{} : version_at(at - 1));
  return std::ranges::any_of(
      secrets, [](const auto& version) { return !version.all.empty(); });
}

} // namespace muster::validation
