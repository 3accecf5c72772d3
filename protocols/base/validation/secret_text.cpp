#include "protocols/base/validation/secret_text.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include <re2/re2.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::validation {

namespace {
namespace scanning {

constexpr auto nowhere = std::string_view::npos;
constexpr std::string_view token_ends = " \t\r\n\"";
/// Chinese input methods type the last two: a full-width colon and equals sign.
constexpr std::string_view separators[] = {
    "=>", ":=", "=", ":", "\xEF\xBC\x9A", "\xEF\xBC\x9D"};

std::size_t separator_size(std::string_view text) {
  for (const auto separator : separators)
    if (text.starts_with(separator))
      return separator.size();
  return 0;
}

bool starts_with_letter(std::string_view text) {
  const char first = text.front();
  if (static_cast<unsigned char>(first) >= 0x80)
    return separator_size(text) == 0;
  return ascii::is_alnum(first) || first == '_' || first == '-' || first == '.';
}

/// Returns the first word from `at` on, or an empty span at the end.
text_span next_word(std::string_view text, std::size_t at) {
  while (at < text.size() && !starts_with_letter(text.substr(at)))
    at += std::max<std::size_t>(separator_size(text.substr(at)), 1);
  auto end = at;
  while (end < text.size() && starts_with_letter(text.substr(end)))
    ++end;
  return {at, end};
}

bool matches_any(const std::vector<access::pattern>& patterns,
                 std::string_view name) {
  return std::ranges::any_of(
      patterns, [name](const auto& pattern) { return pattern.matches(name); });
}

bool matches_a_part(const std::vector<access::pattern>& patterns,
                    std::string_view key) {
  const auto name = ascii::lower(key);
  if (matches_any(patterns, name))
    return true;
  for (auto span = next_word(name, 0); !span.is_empty();
       span = next_word(name, span.end))
    for (auto word = span.in(name); !word.empty();)
      if (const auto part = take_until(word, '.');
          part.size() != name.size() && matches_any(patterns, part))
        return true;
  return false;
}

// -- logins -------------------------------------------------------------------

/// `address` follows `://`. A password can contain slashes and `@`.
text_span password_in_url(std::string_view address) {
  const auto first_at = address.find('@');
  if (first_at == nowhere)
    return {};
  const auto login = address.substr(0, first_at);
  const auto colon = login.find(':');
  const auto path = login.find_first_of("/?;");
  if (path < colon)
    return {};
  if (path != nowhere && login.find_first_of("?;") != nowhere) {
    const auto host = login.substr(0, path);
    const auto port = host.substr(host.rfind(':') + 1);
    if (!port.empty() && std::ranges::all_of(port, ascii::is_digit))
      return {};
  }
  // Without a colon, the user is often a token.
  return {colon + 1, address.rfind('@', address.find('=', first_at))};
}

void find_in_urls(std::string_view text, std::vector<found_secret>& to) {
  for (auto at = text.find("://"); at != nowhere;) {
    const auto begin = at + 3;
    at = text.find("://", begin);
    auto address = text.substr(begin, at - begin);
    address = address.substr(0, address.find_first_of(token_ends));
    if (const auto found = password_in_url(address); !found.is_empty())
      to.push_back({{begin + found.begin, begin + found.end}, "URL"});
  }
}

/// Go's MySQL driver and Oracle take a password outside the syntax of URLs.
void find_in_logins(std::string_view text, std::vector<found_secret>& to) {
  if (!text.contains('@'))
    return;
  for (std::size_t begin = 0; begin < text.size();) {
    const auto token =
        text.substr(begin, text.find_first_of(" \t\r\n", begin) - begin);
    auto end =
        token.contains("@tcp(") ? token.rfind("@tcp(") : token.rfind("@unix(");
    auto mark = token.find(':');
    if (const auto oracle = token.find("jdbc:oracle:"); oracle != nowhere) {
      mark = token.find('/', oracle);
      end = mark < token.find('@', oracle) ? token.rfind('@') : nowhere;
    }
    if (end != nowhere && mark < end)
      to.push_back({{begin + mark + 1, begin + end}, "login"});
    begin += token.size() + 1;
  }
}

// -- keys with values ---------------------------------------------------------

/// What precedes a line's content: blanks, comment marks and a list's dashes.
struct margin {
  std::size_t size = 0;
  bool is_comment = false;
};

margin margin_of(std::string_view line) {
  margin out;
  for (; out.size < line.size(); ++out.size) {
    const auto rest = line.substr(out.size);
    if (rest[0] == '#' || rest[0] == ';')
      out.is_comment = true;
    else if (rest[0] != ' ' && rest[0] != '\t' && !rest.starts_with("- "))
      break;
  }
  return out;
}

bool is_section_header(std::string_view content) {
  static const RE2 header(R"(\[\[?[^\]\[=:,]+\]\]?\s*)");
  return RE2::FullMatch({content.data(), content.size()}, header);
}

/// Such a line has no room for both a secret's name and the secret.
bool assigns_single_word(std::string_view content) {
  static const RE2 assignment(R"((export )?"?[\w.-]+"?\s*[=:]\s*\S+\s*)");
  return RE2::FullMatch({content.data(), content.size()}, assignment);
}

class key_scanner {
public:
  key_scanner(const secret_keys& keys, std::string_view text, text_kind kind,
              std::vector<found_secret>& to)
      : keys_(keys), text_(text), kind_(kind), found_(to) {}

  void run() {
    for (std::size_t at = 0; at < text_.size();)
      at = scan_line(at);
    hide_anchors();
  }

private:
  /// A secret's name makes a `value` in this many lines a secret too, before
  /// and after it.
  static constexpr int pair_lines = 3;

  struct unnamed_value {
    int line;
    std::size_t begin;
  };

  std::size_t find_any(std::string_view characters, std::size_t from) const {
    return std::min(text_.find_first_of(characters, from), text_.size());
  }
  std::size_t skip_any(std::string_view characters, std::size_t from) const {
    return std::min(text_.find_first_not_of(characters, from), text_.size());
  }
  std::size_t line_end(std::size_t from) const {
    return find_any("\r\n", from);
  }
  bool is_at(std::size_t at, std::string_view characters) const {
    return at < text_.size() && characters.contains(text_[at]);
  }
  /// Returns the line's content before the word.
  std::string_view before(text_span word) const {
    return text_span{content_.begin, word.begin}.in(text_);
  }

  /// Returns where the next line, or the rest of a later one, begins.
  std::size_t scan_line(std::size_t begin) {
    const auto end = line_end(begin);
    margin_ = margin_of(text_span{begin, end}.in(text_));
    content_ = {begin + margin_.size, end};
    if (content_.is_empty())
      return end + 1;
    pair_lines_left_ = std::max(pair_lines_left_ - 1, 0);
    ++line_;
    is_assignment_.reset();
    if (const auto content = content_.in(text_);
        content.starts_with('[') && is_section_header(content)) {
      is_in_secret_section_ = keys_.may_match(content);
      return end + 1;
    }
    const auto line = text_.substr(0, end);
    auto word = next_word(line, content_.begin);
    for (bool is_first = true; !word.is_empty(); is_first = false) {
      text_span secret;
      if (is_secret_key(word) || (is_first && is_in_secret_section_))
        secret = secret_after(word);
      else if (kind_ == text_kind::free)
        note_if_value(word);
      if (!secret.is_empty())
        add(secret, ascii::lower(word.in(text_)));
      if (secret.end > end)
        return secret.end;
      word = next_word(line, std::max(word.end, secret.end));
    }
    return end + 1;
  }

  void add(text_span& secret, std::string key) {
    // In `key="password"`, the secret is yet to come.
    if ((key == "key" || key == "name") && keys_.matches(secret.in(text_))) {
      secret.end = std::max(secret.end, content_.end);
      hide_nearby_values();
    }
    if (is_at(secret.begin, "*"))
      aliases_.insert(next_word(text_, secret.begin).in(text_));
    found_.push_back({secret, margin_.is_comment ? '#' + key : std::move(key)});
  }

  void note_if_value(text_span word) {
    if (!ascii::lower(word.in(text_)).ends_with("value")
        || (!values_.empty() && values_.back().line == line_))
      return;
    if (const auto begin = skip_any("\\\"'>:= \t", word.end);
        begin < content_.end)
      values_.push_back({line_, begin});
  }

  void hide_nearby_values() {
    pair_lines_left_ = pair_lines;
    for (const auto& value : std::exchange(values_, {}))
      if (line_ - value.line < pair_lines)
        found_.push_back({{value.begin, line_end(value.begin)}, "value"});
  }

  /// In YAML, a secret can repeat the value that follows `&name`.
  void hide_anchors() {
    if (aliases_.empty())
      return;
    for (std::size_t begin = 0; begin < text_.size();) {
      auto end = line_end(begin);
      const auto line = text_span{begin, end}.in(text_);
      for (auto at = line.find('&'); at != nowhere; at = line.find('&', at)) {
        const auto name = next_word(line, at);
        if (name.begin == at + 1 && aliases_.contains(name.in(line))) {
          margin_ = margin_of(line);
          end = continued(end, name.end == line.size());
          found_.push_back({{begin + at, end}, "anchor"});
          break;
        }
        at = name.end;
      }
      begin = end + 1;
    }
  }

  bool is_secret_key(text_span word) const {
    const auto earlier = before(word);
    if (earlier.ends_with("</") || earlier.ends_with("://")
        || earlier.ends_with('@'))
      return false;
    // As in the image `repo/token-service:1.0`.
    if (earlier.ends_with('/') && !earlier.ends_with("//")
        && is_at(word.end, ":") && is_at(word.end + 1, "0123456789v"))
      return false;
    auto key = word.in(text_);
    key.remove_prefix(key.starts_with("-D")
                          ? 2
                          : std::min(key.find_first_not_of('-'), key.size()));
    if (keys_.may_match(key))
      return true;
    const auto name = ascii::lower(key);
    if (pair_lines_left_ > 0 && name.ends_with("value"))
      return true;
    // These parameters of URLs are secret under any masks.
    return !earlier.empty() && is_at(word.begin - 1, "?&;")
           && is_at(word.end, "=")
           && (name.ends_with("password") || name.ends_with("token")
               || name.ends_with("secret"));
  }

  text_span secret_after(text_span word) {
    if (before(word).ends_with('<'))
      return element_after(word);
    const auto key_end = skip_any("\\\"'`]", word.end);
    const auto next = skip_any(" \t", key_end);
    if (const auto size = separator_size(text_.substr(next)); size != 0)
      return value_at(skip_any(" \t", next + size), word);
    // As in Spring Cloud Gateway's `AddRequestHeader=X-Token, x`.
    if (is_at(next, ",")
        && (before(word).ends_with("Header=")
            || before(word).ends_with("Parameter=")))
      return {skip_any(" \t", next + 1), content_.end};
    hide_nearby_values();
    if (kind_ == text_kind::free && !is_assignment())
      return {content_.begin,
              continued(content_.end, text_[word.begin] == '-')};
    if (next == key_end || next >= content_.end)
      return {};
    // As in `--password x` or `PASSWORD 'x'`, or after a forgotten colon.
    const bool has_value = text_[word.begin] == '-' || is_at(next, "\"'")
                           || (word.begin == content_.begin
                               && find_any(" \t\r\n", next) == content_.end);
    return has_value ? value_at(next, word) : text_span{};
  }

  bool is_assignment() {
    if (!is_assignment_)
      is_assignment_ = assigns_single_word(content_.in(text_));
    return *is_assignment_;
  }

  text_span element_after(text_span word) const {
    const auto begin = is_at(word.end, ">") ? word.end + 1 : word.end;
    const auto end = text_.find("</" + std::string(word.in(text_)), begin);
    return {begin, std::min(end, text_.size())};
  }

  /// What precedes the key says how its value ends.
  text_span value_at(std::size_t begin, text_span word) const {
    const auto earlier = before(word);
    const bool is_flag = text_[word.begin] == '-';
    if (is_flag && is_at(begin, "\\") && is_at(begin + 1, "\r\n"))
      begin = skip_any(" \t\r\n", begin + 1);
    if (is_at(begin, "\"'"))
      return quoted_at(begin);
    // This is a parameter of MyBatis.
    if (kind_ == text_kind::value && text_.substr(begin).starts_with("#{"))
      return {};
    if (earlier.ends_with('?') || earlier.ends_with('&'))
      return {begin, find_any("& \t\r\n", begin)};
    if (earlier.ends_with(';') || earlier.ends_with("; "))
      return {begin,
              find_any(";\r\n", is_at(begin, "{") ? braced_end(begin) : begin)};
    if (earlier.ends_with("${"))
      return {begin, find_any("}\r\n", begin)};
    if (is_flag || is_shell_variable(word, begin))
      return {begin, find_any(" \t\r\n", begin)};
    const bool is_empty = begin == content_.end
                          || (begin + 1 == content_.end && is_at(begin, "|>"));
    return {begin, continued(block_end(begin), is_empty)};
  }

  /// As in the command `TOKEN=x ./run`.
  bool is_shell_variable(text_span word, std::size_t value_begin) const {
    return kind_ == text_kind::value && value_begin == word.end + 1
           && text_[word.end] == '='
           && ascii::upper(word.in(text_)) == word.in(text_)
           && is_ascii(word.in(text_));
  }

  /// SQL Server doubles a closing brace that is part of the value.
  std::size_t braced_end(std::size_t at) const {
    while (at = find_any("}\r\n", at), text_.substr(at).starts_with("}}"))
      at += 2;
    return at;
  }

  text_span quoted_at(std::size_t begin) const {
    const std::string triple(3, text_[begin]);
    const auto quote =
        text_.substr(begin, text_.substr(begin).starts_with(triple) ? 3 : 1);
    auto end = begin + quote.size();
    while (end < text_.size() && !text_.substr(end).starts_with(quote))
      end += text_[end] == '\\' ? 2 : 1;
    if (end >= text_.size())
      return {begin, text_.size()};
    // Otherwise the quote may be part of the secret, or a comment may be one.
    if (const auto after = end + quote.size();
        (after == text_.size() || is_at(after, " \t\r\n,;)}]/>&"))
        && !is_at(skip_any(" \t,", after), "#")
        && !text_.substr(skip_any(" \t,", after)).starts_with("//"))
      return {begin + quote.size(), end};
    return {begin, line_end(end)};
  }

  /// Returns the end of the line in which a PEM block or a list ends.
  std::size_t block_end(std::size_t begin) const {
    const auto first = ascii::trim(text_span{begin, content_.end}.in(text_));
    if (first.starts_with("-----BEGIN"))
      return line_end(text_.find("-----END", begin));
    if (!is_at(begin, "[{") || !std::string_view("[{,").contains(first.back()))
      return content_.end;
    auto at = begin + 1;
    for (int depth = 1; depth > 0 && at < text_.size(); ++at)
      depth += is_at(at, "[{") ? 1 : (is_at(at, "]}") ? -1 : 0);
    return line_end(at);
  }

  /// Extends a value that reaches `end` over the lines that continue it.
  std::size_t continued(std::size_t end, bool is_empty) const {
    for (auto begin = skip_any("\r\n", end); begin < text_.size();) {
      const auto line = text_span{begin, line_end(begin)}.in(text_);
      const auto own = margin_of(line);
      // A comment belongs to the value only if its mark is indented.
      const bool continues =
          own.is_comment == margin_.is_comment
              ? own.size > margin_.size
                    || (is_empty && line.find_first_of("=:[") == nowhere)
              : own.is_comment && line.find_first_not_of(" \t") > margin_.size;
      if (text_[end - 1] == '\\' || (continues && own.size < line.size())) {
        end = begin + line.size();
        is_empty = false;
      } else if (own.size < line.size()) {
        break;
      }
      begin = skip_any("\r\n", begin + line.size());
    }
    return end;
  }

  const secret_keys& keys_;
  std::string_view text_;
  text_kind kind_;
  std::vector<found_secret>& found_;
  margin margin_;
  text_span content_; ///< of the current line
  std::optional<bool> is_assignment_;
  bool is_in_secret_section_ = false;
  int pair_lines_left_ = 0;
  int line_ = 0;                       ///< counts the lines with content
  std::vector<unnamed_value> values_;  ///< since the last name of a secret
  std::set<std::string_view> aliases_; ///< that are the values of secrets
};

} // namespace scanning
} // namespace

secret_keys::secret_keys(std::span<const std::string> masks) {
  for (const auto& written : masks) {
    const auto mask = ascii::lower(written);
    masks_.push_back(access::pattern::glob(mask));
    auto parts = split(mask, '.');
    while (parts.size() > 1 && parts.back() == "*")
      parts.pop_back();
    if (mask.contains('.'))
      last_parts_.push_back(access::pattern::glob(parts.back()));
  }
}

bool secret_keys::matches_path(std::string_view path) const {
  return scanning::matches_any(masks_, ascii::lower(path));
}

bool secret_keys::matches(std::string_view key) const {
  return scanning::matches_a_part(masks_, key);
}

bool secret_keys::may_match(std::string_view key) const {
  return matches(key)
         || (!last_parts_.empty()
             && scanning::matches_a_part(last_parts_, key));
}

std::vector<found_secret> find_secrets(const secret_keys& keys,
                                       std::string_view text, text_kind kind) {
  std::vector<found_secret> out;
  scanning::find_in_urls(text, out);
  scanning::find_in_logins(text, out);
  scanning::key_scanner(keys, text, kind, out).run();
  return out;
}

} // namespace muster::validation
