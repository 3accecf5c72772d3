#pragma once

#include <algorithm>
#include <string>
#include <string_view>

/// Helpers for lines that end with LF, CR LF or a lone CR. A reader that
/// ignores a lone CR would treat a whole file as its first comment. These pure
/// functions can run on any thread.
namespace muster {

/// Removes the first line from `text`, and returns it without its line end.
inline std::string_view take_text_line(std::string_view& text) {
  const auto end =
      std::ranges::find_if(text, [](char c) { return c == '\n' || c == '\r'; });
  const std::string_view line(text.begin(), end);
  text.remove_prefix(line.size());
  if (!text.empty())
    text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
  return line;
}

/// Replaces each lone CR with LF, for parsers that do not support it.
inline void replace_lone_cr(std::string& text) {
  for (auto at = text.find('\r'); at != std::string::npos;
       at = text.find('\r', at + 1))
    if (at + 1 == text.size() || text[at + 1] != '\n')
      text[at] = '\n';
}

} // namespace muster
