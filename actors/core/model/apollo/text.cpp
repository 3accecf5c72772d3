#include "actors/core/model/apollo/text.hpp"

namespace muster::model::apollo {

namespace {

void append_escaped(std::string& to, std::string_view text, bool is_key) {
  constexpr std::string_view special = "\t\n\r\f\\=:#!";
  constexpr std::string_view written = "tnrf\\=:#!";
  bool is_first = true;
  for (const char c : text) {
    const auto at = special.find(c);
    if (at != std::string_view::npos || (c == ' ' && (is_key || is_first)))
      to += '\\';
    to += at == std::string_view::npos ? c : written[at];
    is_first = false;
  }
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
