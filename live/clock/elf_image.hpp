// Looks up the functions of a shared object in memory. It is meant for the kernel's vDSO and the
// clock image that replaces it. Both are small, so the search is linear.
//
// Source: elf(5), vdso(7).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "live/clock/clock_page.hpp"

namespace faultrig::live {

struct ElfFunction {
  std::string name;
  std::string version;       // "LINUX_2.6"; empty if unversioned
  std::uint64_t offset = 0;  // from the start of the image
};

struct ElfImage {
  std::vector<ElfFunction> functions;
  std::string name;             // its soname
  std::size_t relocations = 0;  // the number of relocation tables
  std::uint64_t size = 0;       // the size of its first segment
  // The offset of a `syscall` instruction (two bytes) in its first segment, if there is one.
  std::optional<std::uint64_t> system_call;

  // Returns the function's offset from the start of the image, or 0 if there is no such function.
  std::uint64_t find(std::string_view function) const;
};

// Parses the object whose ELF header is mapped at `start`. It must be well-formed and for this
// architecture, as objects from the kernel or our own build are.
ElfImage read_elf_image(const void* start);

// The vDSO of this process; nullptr when the kernel has given it none.
const void* own_vdso();

// Returns the absolute addresses of the functions that the image calls, for a copy of `vdso` that
// is mapped at `base` in some process.
inline RealFunctions real_functions(const ElfImage& vdso, std::uint64_t base) {
  const auto address = [&](const char* name) {
    const std::uint64_t offset = vdso.find(name);
    return offset == 0 ? 0 : base + offset;
  };
  return {address("__vdso_clock_gettime"),
          address("__vdso_gettimeofday"),
          address("__vdso_time"),
          address("__vdso_clock_getres"),
          address("__vdso_getcpu"),
          base,
          base + vdso.size};
}

// Returns the addresses of the clock functions in the vDSO that this process has mapped at `own`.
inline RealFunctions real_functions(const void* own) {
  return real_functions(read_elf_image(own), reinterpret_cast<std::uint64_t>(own));
}

}  // namespace faultrig::live
