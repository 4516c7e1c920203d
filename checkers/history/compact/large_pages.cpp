#include "checkers/history/compact/large_pages.hpp"

#include <sys/mman.h>

#include <memory>

namespace faultrig {

void prefer_large_pages(void* begin, std::size_t bytes) {
  constexpr std::size_t page = 4'096;
  constexpr std::size_t worth_it = std::size_t{8} << 20;  // four large pages
  if (bytes < worth_it) return;
  void* const first = std::align(page, page, begin, bytes);
  ::madvise(first, bytes / page * page, MADV_HUGEPAGE);
}

}  // namespace faultrig
