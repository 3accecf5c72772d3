#include "protocols/base/validation/masking.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/redaction.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/base/validation/documents.hpp"

namespace muster::validation {

namespace {
namespace masking {

/// Each line repeats its parents' keys, so a small text can become large.
constexpr std::size_t listed_bytes_max = std::size_t{32} << 20U;
constexpr std::string_view word_ends = " \t\r\n=:,;\"'<>/{}[]()#&?!";

struct entry {
  std::string path;
  std::string value;
  bool is_secret = false;
};
using entry_list = std::vector<entry>;

/// A key such as `db.password` also matches by its parts.
bool matches(const masking_rules& rules, std::string_view key) {
  const auto name = ascii::lower(key);
  return rules.is_secret(name)
         || std::ranges::any_of(split(name, '.'), std::cref(rules.is_secret));
}

/// Go's MySQL driver and Oracle take a password outside the syntax of URLs.
bool has_login(std::string_view text) {
  const auto oracle = text.find("jdbc:oracle:");
  return text.contains("@tcp(") || text.contains("@unix(")
         || (oracle != std::string_view::npos
             && text.find('/', oracle) < text.find('@', oracle));
}

/// This also finds a secret in a comment.
bool mentions_secret(const masking_rules& rules, std::string_view text) {
  if (has_login(text) || redact_credentials(text) != text)
    return true;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find_first_of(word_ends));
    if (!word.empty() && matches(rules, word))
      return true;
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
  return false;
}

std::string key_text(std::string_view key) {
  return ascii::is_made_of(key, "._-/[]")
             ? std::string(key)
             : json::serialize(json::string_view(key));
}

class flattener {
public:
  explicit flattener(const masking_rules& rules) : rules_(rules) {}

  /// The parsers limit the depth.
  // NOLINTNEXTLINE(misc-no-recursion)
  void add(const json::value& value, const std::string& path, bool is_secret) {
    if ((bytes_ += path.size()) > listed_bytes_max)
      return;
    if (value.is_object() && !value.get_object().empty()) {
      for (const auto& member : value.get_object()) {
        const auto own =
            path + (path.empty() ? "" : ".") + key_text(member.key());
        add(member.value(), own,
            is_secret || matches(rules_, member.key())
                || rules_.is_secret(ascii::lower(own)));
      }
    } else if (value.is_array() && !value.get_array().empty()) {
      for (std::size_t at = 0; const auto& item : value.get_array())
        add(item, path + '[' + std::to_string(at++) + ']', is_secret);
    } else {
      entries_.push_back(
          {path, json::serialize(value), is_secret || embeds_secret(value)});
    }
  }

  std::optional<entry_list> take() {
    if (bytes_ > listed_bytes_max)
      return std::nullopt;
    return std::move(entries_);
  }

private:
  /// A value can be a whole document itself, or the only content of a text.
  bool embeds_secret(const json::value& value) const {
    const auto* text = value.if_string();
    if (text == nullptr || !mentions_secret(rules_, *text))
      return false;
    // A URL stays readable, because its password can be removed from it.
    return has_login(*text)
           || text->find_first_of("\n\" ") != json::string::npos
           || (text->find('=') != json::string::npos
               && redact_credentials(*text) == std::string_view(*text));
  }

  const masking_rules& rules_;
  entry_list entries_;
  std::size_t bytes_ = 0;
};

std::optional<entry_list> entries_as(const masking_rules& rules,
                                     std::string_view format,
                                     std::string_view text) {
  const auto documents = read_documents(format, text);
  if (!documents
      || !std::ranges::all_of(*documents, [](const json::value& one) {
           return one.is_structured() || one.is_null();
         }))
    return std::nullopt;
  flattener out(rules);
  for (std::size_t at = 0; const auto& document : *documents)
    out.add(document,
            documents->size() == 1 ? "" : '[' + std::to_string(at++) + ']',
            false);
  return out.take();
}

bool has_parser(std::string_view format) {
  const auto name = format_named(format).value_or("text");
  return name != "text" && name != "xml";
}

std::optional<entry_list> entries_of(const masking_rules& rules,
                                     std::string_view text) {
  if (text.empty())
    return entry_list{};
  if (has_parser(rules.format))
    return entries_as(rules, rules.format, text);
  auto guess = entries_as(rules, "json", text);
  return guess ? guess : entries_as(rules, "yaml", text);
}

std::string listing(const masking_rules& rules, const entry_list& entries,
                    const entry_list& earlier) {
  std::map<std::string_view, std::string_view> was;
  for (const auto& one : earlier)
    was[one.path] = one.value;
  std::string out;
  for (const auto& one : entries) {
    auto shown = one.is_secret ? "" : redact_credentials(one.value);
    if (shown != one.value) {
      shown.append(shown.empty() ? "" : " ").append(rules.placeholder);
      // A reviewer must see that a secret changes.
      if (const auto old = was.find(one.path);
          old != was.end() && old->second != one.value)
        shown += " (changed)";
    }
    out.append(redact_credentials(one.path)).append(" = ").append(shown);
    out += '\n';
  }
  return out;
}

} // namespace masking
} // namespace

bool mask_secrets(const masking_rules& rules, std::span<std::string> versions) {
  using namespace masking;
  std::vector<std::optional<entry_list>> parsed;
  bool has_secret = false;
  for (const auto& text : versions) {
    const auto& entries = parsed.emplace_back(entries_of(rules, text));
    has_secret = has_secret || mentions_secret(rules, text)
                 || (entries ? std::ranges::any_of(*entries, &entry::is_secret)
                             : has_parser(rules.format));
  }
  if (!has_secret)
    return false;
  // From the newest, because each is compared with the text before it.
  for (auto at = versions.size(); at-- > 0;) {
    const entry_list none;
    const auto* earlier = at == 0 ? nullptr : &parsed[at - 1];
    const bool is_changed = at != 0 && versions[at] != versions[at - 1];
    if (const auto& entries = parsed[at])
      versions[at] = listing(
          rules, *entries, earlier != nullptr ? earlier->value_or(none) : none);
    else
      versions[at] =
          std::string(rules.placeholder) + (is_changed ? " (changed)\n" : "\n");
  }
  return true;
}

} // namespace muster::validation
