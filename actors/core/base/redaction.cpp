#include "actors/core/base/redaction.hpp"

#include <algorithm>
#include <cstddef>

namespace muster {

namespace {

constexpr std::string_view redaction_mark = "(hidden)";

/// A password may contain slashes and `@`, so the last `@` of the word counts.
void redact_user_information(std::string& text) {
  for (std::size_t at = 0; (at = text.find("://", at)) != text.npos;) {
    at += 3;
    const auto word =
        std::string_view(text).substr(at, text.find_first_of(" \n", at) - at);
    const auto user = word.substr(0, word.rfind('@'));
    const bool is_path = user.find('/') < user.find(':');
    if (user.size() != word.size() && !is_path)
      text.replace(at, user.size(), redaction_mark);
  }
}

void redact_parameter(std::string& text, std::string_view name) {
  const auto same_letter = [](char one, char lower) {
    return one == lower
           || (one >= 'A' && one <= 'Z' && one - 'A' + 'a' == lower);
  };
  for (std::size_t at = 0;;) {
    const auto rest = std::string_view(text).substr(at);
    const auto found = std::ranges::search(rest, name, same_letter);
    if (found.empty())
      return;
    at += static_cast<std::size_t>(found.end() - rest.begin());
    // Only in a query, so that advice such as `--join-token=TOKEN` stays.
    const auto before = text.find_last_of(" \n?&;", at - 1);
    if (before != text.npos && text[before] != ' ' && text[before] != '\n')
      text.replace(at, text.find_first_of(" \n&'\"", at) - at, redaction_mark);
  }
}

} // namespace

std::string redact_credentials(std::string_view text) {
  std::string out(text);
  redact_user_information(out);
  for (const auto* name : {"password=", "token=", "secret="})
    redact_parameter(out, name);
  return out;
}

std::string_view leading_name(std::string_view written) {
  // The full-width colon comes from Chinese input methods.
  return written.substr(0, std::min(written.find_first_of(" \t\n:="),
                                    written.find("\xEF\xBC\x9A")));
}

} // namespace muster
