#pragma once

namespace muster {

/// Asks the kernel to back the heap with huge pages, apart from its first
/// 16 MiB, so that a small node stays small. It does nothing without tcmalloc.
void use_huge_pages();

} // namespace muster
