#pragma once

#include <string>
#include <string_view>

/// Formats values as a Java properties file.
namespace muster::model::apollo {

/// Appends one line as `Properties.store(Writer)` writes it. Non-ASCII
/// characters are not escaped.
void append_property(std::string& to, std::string_view key,
                     std::string_view value);

/// Formats elements that have `key()` and `value()`, in the given order.
template <class Values>
std::string properties_text(const Values& all) {
  std::string out;
  for (const auto& one : all)
    append_property(out, one.key(), one.value());
  return out;
}

} // namespace muster::model::apollo
