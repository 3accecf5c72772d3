#pragma once

#include <string>
#include <string_view>

/// Values as the text of a file of Java properties.
namespace muster::model::apollo {

/// One line, as `Properties.store(Writer)` writes it: what is beyond ASCII
/// stays as it is.
void append_property(std::string& to, std::string_view key,
                     std::string_view value);

/// Of anything with `key()` and `value()`, in the order given.
template <class Values>
std::string properties_text(const Values& all) {
  std::string out;
  for (const auto& one : all)
    append_property(out, one.key(), one.value());
  return out;
}

} // namespace muster::model::apollo
