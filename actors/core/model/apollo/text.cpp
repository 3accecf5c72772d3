#include "actors/core/model/apollo/text.hpp"

namespace muster::model::apollo {

namespace {

/// Returns the character that follows the backslash, or 0 if `c` needs none.
char property_escape(char c) {
  switch (c) {
  case '\t':
    return 't';
  case '\n':
    return 'n';
  case '\r':
    return 'r';
  case '\f':
    return 'f';
  case '\\':
  case '=':
  case ':':
  case '#':
  case '!':
    return c;
  default:
    return 0;
  }
}

/// Copies whole runs, because a state worker formats releases of several MiB.
void append_escaped(std::string& to, std::string_view text, bool is_key) {
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const char* run = begin;
  for (const char* at = begin; at != end; ++at) {
    const char c = *at;
    const char escape =
        c == ' ' && (is_key || at == begin) ? c : property_escape(c);
    if (escape == 0)
      continue;
    to.append(run, static_cast<std::size_t>(at - run));
    to += '\\';
    to += escape;
    run = at + 1;
  }
  to.append(run, static_cast<std::size_t>(end - run));
}

} // namespace

void append_property(std::string& to, std::string_view key,
                     std::string_view value) {
  append_escaped(to, key, true);
  to += '=';
  append_escaped(to, value, false);
  to += '\n';
}

} // namespace muster::model::apollo
