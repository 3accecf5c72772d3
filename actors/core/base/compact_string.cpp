#include "actors/core/base/compact_string.hpp"

#include <functional>
#include <limits>
#include <new>

#include "actors/core/base/invariant.hpp"

namespace muster {

text_block* text_block::make(std::string_view text) {
  MUSTER_INVARIANT(text.size() <= std::numeric_limits<std::uint32_t>::max(),
                   "a text is smaller than 4 GiB");
  auto* const out =
      new (::operator new(sizeof(text_block) + text.size())) text_block;
  out->size = static_cast<std::uint32_t>(text.size());
  text.copy(reinterpret_cast<char*>(out + 1), text.size());
  return out;
}

void text_block::release() noexcept {
  if (references.fetch_sub(1, std::memory_order_acq_rel) == 1)
    ::operator delete(this);
}

compact_string intern(std::string_view text) {
  constexpr std::size_t recent_max = 1'024;
  // The cache must not keep large texts alive.
  constexpr std::size_t bytes_max = 128;
  if (text.size() < sizeof(compact_string) || text.size() > bytes_max)
    return text;
  thread_local std::array<compact_string, recent_max> recent;
  auto& known = recent[std::hash<std::string_view>{}(text) % recent_max];
  if (known != text)
    known = text;
  return known;
}

} // namespace muster
