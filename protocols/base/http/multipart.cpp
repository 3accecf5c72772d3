#include "protocols/base/http/multipart.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "protocols/base/text/words.hpp"

namespace muster::common {

namespace {

constexpr std::string_view line_end = "\r\n";
constexpr std::string_view head_end = "\r\n\r\n";
constexpr std::string_view blanks = " \t";

std::unexpected<error> broken(std::string_view why) {
  return fail(errc::invalid_argument,
              "multipart/form-data: " + std::string{why});
}

/// Consumes a quoted string whose opening quote is already removed.
std::string take_quoted(std::string_view& text) {
  std::string out;
  std::size_t i = 0;
  for (; i < text.size() && text[i] != '"'; ++i) {
    if (text[i] == '\\' && i + 1 < text.size())
      ++i;
    out += text[i];
  }
  text.remove_prefix(std::min(i + 1, text.size()));
  return out;
}

/// Returns the unquoted value of a header parameter (`; name="value"`).
std::optional<std::string> parameter(std::string_view header,
                                     std::string_view wanted) {
  header.remove_prefix(std::min(header.find(';'), header.size()));
  while (!header.empty()) {
    header.remove_prefix(1); // the semicolon
    const auto end = std::min(header.find_first_of("=;"), header.size());
    const auto name = trim(header.substr(0, end));
    header.remove_prefix(end);
    std::string value;
    if (header.starts_with('=')) {
      header.remove_prefix(1);
      const auto begin = header.find_first_not_of(blanks);
      header.remove_prefix(std::min(begin, header.size()));
      if (header.starts_with('"')) {
        header.remove_prefix(1);
        value = take_quoted(header);
      } else {
        value = trim(header.substr(0, header.find(';')));
      }
      header.remove_prefix(std::min(header.find(';'), header.size()));
    }
    if (same_letters(name, wanted))
      return value;
  }
  return std::nullopt;
}

/// Returns the value of a part's header, including folded lines, or "".
std::string_view header_of(std::string_view head, std::string_view wanted) {
  while (!head.empty()) {
    auto end = head.find(line_end);
    // A line that starts with whitespace continues the previous one.
    while (end != head.npos && end + 2 < head.size()
           && blanks.contains(head[end + 2]))
      end = head.find(line_end, end + 2);
    const auto line = head.substr(0, end);
    const auto colon = line.find(':');
    if (colon != line.npos && same_letters(trim(line.substr(0, colon)), wanted))
      return trim(line.substr(colon + 1));
    if (end == head.npos)
      break;
    head.remove_prefix(end + line_end.size());
  }
  return {};
}

/// Returns a text part's name, or nullopt for files and unnamed parts.
std::optional<std::string> text_name(std::string_view head) {
  const auto what = header_of(head, "Content-Disposition");
  if (!same_letters(trim(what.substr(0, what.find(';'))), "form-data")
      || parameter(what, "filename") || parameter(what, "filename*"))
    return std::nullopt;
  return parameter(what, "name");
}

/// Iterates over the parts of a body.
class part_reader {
public:
  part_reader(std::string_view body, std::string_view boundary)
      : delimiter_(std::string{line_end} + "--" + std::string{boundary}),
        rest_(body) {}

  /// Moves to the first part. Returns false if there is no boundary.
  bool begin() {
    const auto first = std::string_view{delimiter_}.substr(line_end.size());
    if (rest_.starts_with(first)) {
      rest_.remove_prefix(first.size());
      return true;
    }
    return skip_to_delimiter().has_value();
  }

  /// The boundary after the last part is followed by `--`.
  bool ended() const { return rest_.starts_with("--"); }

  /// Reads the next part. Returns an error message, or "" on success.
  std::string_view next() {
    rest_.remove_prefix(
        std::min(rest_.find_first_not_of(blanks), rest_.size()));
    if (!rest_.starts_with(line_end))
      return "unexpected characters after a boundary";
    const auto end = rest_.substr(0, part_head_bytes_max).find(head_end);
    if (end == rest_.npos)
      return "the headers of a part are unterminated or too long";
    // Without headers, an empty line directly follows the boundary line.
    head = end == 0 ? std::string_view{}
                    : rest_.substr(line_end.size(), end - line_end.size());
    // The empty line's CRLF can also be the one before the next boundary.
    rest_.remove_prefix(end + line_end.size());
    const auto found = skip_to_delimiter();
    if (!found)
      return "the body ends in the middle of a part";
    content = found->substr(std::min(line_end.size(), found->size()));
    return {};
  }

  std::string_view head;
  std::string_view content;

private:
  /// Returns the text before the next boundary, and consumes both.
  std::optional<std::string_view> skip_to_delimiter() {
    const auto at = rest_.find(delimiter_);
    if (at == rest_.npos)
      return std::nullopt;
    const auto before = rest_.substr(0, at);
    rest_.remove_prefix(at + delimiter_.size());
    return before;
  }

  const std::string delimiter_;
  std::string_view rest_;
};

} // namespace

bool is_multipart(std::string_view content_type) noexcept {
  return same_letters(trim(content_type.substr(0, content_type.find(';'))),
                      "multipart/form-data");
}

result<void> parse_multipart(std::string_view content_type,
                             std::string_view body, params& into) {
  const auto boundary = parameter(content_type, "boundary");
  if (!boundary || boundary->empty())
    return broken(
        "Content-Type has no boundary; let the HTTP client set this header");
  part_reader parts(body, *boundary);
  if (!parts.begin())
    return broken("the boundary from Content-Type does not occur in the body");
  for (auto left = params::count_max - into.all().size(); !parts.ended();
       --left) {
    if (left == 0)
      return broken("too many parts");
    if (const auto fault = parts.next(); !fault.empty())
      return broken(fault);
    if (const auto name = text_name(parts.head))
      into.add_view(*name, parts.content);
  }
  return {};
}

std::optional<std::string_view> find_part(std::string_view content_type,
                                          std::string_view body,
                                          std::string_view name) {
  const auto boundary = parameter(content_type, "boundary");
  if (!boundary)
    return std::nullopt;
  part_reader parts(body, *boundary);
  if (!parts.begin())
    return std::nullopt;
  while (!parts.ended() && parts.next().empty())
    if (parameter(header_of(parts.head, "Content-Disposition"), "name") == name)
      return parts.content;
  return std::nullopt;
}

} // namespace muster::common
