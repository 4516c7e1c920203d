// Backs large arrays with huge pages, which saves most of the cost of the page faults when memory
// is first touched. This is only a hint to the kernel, and is harmless without huge pages.
#pragma once

#include <cstddef>
#include <vector>

namespace faultrig {

// Requests huge pages for a range that has not been touched yet. Does nothing for a short range.
void prefer_large_pages(void* begin, std::size_t bytes);

// Reserves capacity for `size` elements, and requests huge pages for the unused part.
template <typename T>
void reserve_large(std::vector<T>& array, std::size_t size) {
  array.reserve(size);
  // NOLINTNEXTLINE(bugprone-sizeof-expression,bugprone-multi-level-implicit-pointer-conversion)
  prefer_large_pages(array.data() + array.size(), (array.capacity() - array.size()) * sizeof(T));
}

}  // namespace faultrig
