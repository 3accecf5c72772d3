// The typed getters.
#include <charconv>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "tools/client/transfer.hpp"

namespace muster::sdk {

namespace {

/// Editors add a byte order mark and a final line break.
std::string_view bare(std::string_view text) {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  constexpr std::string_view blanks = " \t\r\n";
  if (text.starts_with(mark))
    text.remove_prefix(mark.size());
  const auto begin = text.find_first_not_of(blanks);
  return begin == std::string_view::npos
             ? ""
             : text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
}

std::optional<std::string> value_of(const client& from,
                                    const std::string& name) {
  const auto pointer = name.find("#/");
  const auto found = from.get(name.substr(0, pointer));
  if (!found)
    return std::nullopt;
  const auto text = bare(found->content);
  if (pointer == std::string::npos)
    return std::string(text);
  boost::system::error_code broken;
  const auto document = boost::json::parse(text, broken);
  const auto* value = document.find_pointer(name.substr(pointer + 1), broken);
  if (value == nullptr || value->is_null())
    return std::nullopt;
  return value->is_string() ? std::string(value->get_string())
                            : boost::json::serialize(*value);
}

template <class Number>
Number number_or(const std::string& text, Number fallback) {
  Number out{};
  const auto* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, out);
  return parsed.ec == std::errc() && parsed.ptr == end ? out : fallback;
}

} // namespace

std::string client::get_string(const std::string& name,
                               const std::string& fallback) const {
  return value_of(*this, name).value_or(fallback);
}

std::int64_t client::get_int(const std::string& name,
                             std::int64_t fallback) const {
  return number_or(get_string(name, ""), fallback);
}

double client::get_double(const std::string& name, double fallback) const {
  return number_or(get_string(name, ""), fallback);
}

bool client::get_bool(const std::string& name, bool fallback) const {
  const auto word = lower_case(get_string(name, ""));
  if (word == "true" || word == "yes" || word == "on" || word == "1")
    return true;
  return fallback && word != "false" && word != "no" && word != "off"
         && word != "0";
}

} // namespace muster::sdk
