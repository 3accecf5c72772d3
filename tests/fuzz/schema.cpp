// A JSON Schema up to the first line feed, and behind it a content of each
// format.
#include <cstdint>
#include <cstdlib>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/validation/content.hpp"

/// A refusal has a cause that can be shown.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  const auto end = text.find('\n');
  for (const auto* format : {"json", "yaml", "toml", "ini", "properties"}) {
    const auto verdict = muster::validation::check_content(
        format, text.substr(end + 1), text.substr(0, end));
    if (!verdict && !muster::is_utf8(verdict.error().message))
      std::abort();
  }
  return 0;
}
