#include "actors/node/huge_pages.hpp"

#ifdef MUSTER_HAS_TCMALLOC

#include <algorithm>
#include <cstddef>

#include <sys/mman.h>

#include <gperftools/malloc_extension.h>

namespace muster {

namespace {

/// tcmalloc calls it under its own lock, so it must not allocate.
class huge_page_source final : public SysAllocator {
public:
  explicit huge_page_source(SysAllocator& inner) : inner_(inner) {}

  void* Alloc(std::size_t size, std::size_t* actual_size,
              std::size_t alignment) override {
    constexpr std::size_t small_heap = 16U << 20U;
    constexpr std::size_t huge_page = 2U << 20U;
    // Without `actual_size`, the caller could not use the rest of a page.
    if (allocated_ < small_heap || actual_size == nullptr) {
      allocated_ += size;
      return inner_.Alloc(size, actual_size, alignment);
    }
    const auto whole = (size + huge_page - 1) / huge_page * huge_page;
    if (whole < size)
      return nullptr;
    auto* const block =
        inner_.Alloc(whole, actual_size, std::max(alignment, huge_page));
    // This fails on kernels without huge pages, which changes nothing.
    if (block != nullptr)
      ::madvise(block, *actual_size, MADV_HUGEPAGE);
    return block;
  }

private:
  SysAllocator& inner_;
  std::size_t allocated_ = 0;
};

} // namespace

void use_huge_pages() {
  auto& allocator = *MallocExtension::instance();
  // It is never destroyed, because threads allocate until the process ends.
  static auto* const source =
      new huge_page_source(*allocator.GetSystemAllocator());
  allocator.SetSystemAllocator(source);
}

} // namespace muster

#else

void muster::use_huge_pages() {}

#endif
