// Contents, checked as each of the formats.
#include <cstdint>
#include <cstdlib>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/formats/syntax.hpp"

using muster::common::syntax;

/// A fault has a line and a cause that can be shown.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  for (const auto of : {syntax::json, syntax::yaml, syntax::xml, syntax::toml,
                        syntax::properties}) {
    const auto fault = check_syntax(of, text);
    if (fault
        && (fault->line == 0 || fault->cause.empty()
            || !muster::is_utf8(fault->cause)))
      std::abort();
  }
  return 0;
}
