// Allocates arrays whose length is known. Memory costs most where it is touched for the first time,
// page by page; in large pages that takes a fraction of the time. Advice only: where the kernel has
// no large pages, everything works as without it.
#pragma once

#include <cstddef>
#include <vector>

namespace faultrig {

// For memory that nobody has touched yet. Short pieces are left alone.
void prefer_large_pages(void* begin, std::size_t bytes);

template <typename T>
void reserve_large(std::vector<T>& array, std::size_t size) {
  array.reserve(size);
  // NOLINTNEXTLINE(bugprone-sizeof-expression,bugprone-multi-level-implicit-pointer-conversion)
  prefer_large_pages(array.data() + array.size(), (array.capacity() - array.size()) * sizeof(T));
}

}  // namespace faultrig
