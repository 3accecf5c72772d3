// A JSON Schema up to the first line feed, and behind it a content of each
// format.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/base/validation/hazards.hpp"
#include "protocols/base/validation/masking.hpp"

/// A refusal has a cause that can be shown, and so has a masked text.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  const auto end = text.find('\n');
  for (const auto* format :
       {"json", "yaml", "toml", "ini", "properties", "xml"}) {
    using namespace muster::validation;
    const auto content = text.substr(end + 1);
    auto verdict = check_content(format, content, text.substr(0, end));
    if (verdict) {
      find_syntax_hazard(format, content);
      verdict = check_dotted_keys(format, content, text.substr(0, end), false);
    }
    if (!verdict && !muster::is_utf8(verdict.error().message))
      std::abort();
    const std::string masks[] = {"*port*", "a.b"};
    std::string versions[] = {std::string(content)};
    mask_secrets({masks, "*", format}, versions);
    if (muster::is_utf8(content) && !muster::is_utf8(versions[0]))
      std::abort();
  }
  return 0;
}
