#include "protocols/base/text/json_out.hpp"

#include <array>
#include <cmath>

#include "actors/core/base/json_text.hpp"

namespace muster::common {

void append_json_string(std::string& out, std::string_view text) {
  muster::append_json_string(out, text);
}

json_out& json_out::value(double n) {
  if (!std::isfinite(n))
    return value(std::isnan(n) ? "NaN" : n > 0 ? "Infinity" : "-Infinity");
  std::array<char, 32> digits{};
  const auto* end =
      std::to_chars(digits.data(), digits.data() + digits.size(), n).ptr;
  std::string_view text{digits.data(),
                        static_cast<std::size_t>(end - digits.data())};
  raw(text);
  if (text.find_first_of(".e") == std::string_view::npos)
    out_ += ".0";
  return *this;
}

} // namespace muster::common
