#include "runner/version.hpp"

#include <fmt/format.h>
#include <link.h>

#include <cstring>
#include <span>
#include <string_view>

namespace faultrig {
namespace {

std::string build_id_in(std::string_view notes, std::size_t alignment) {
  constexpr std::size_t shown_bytes = 6;
  constexpr std::string_view owner("GNU\0", 4);
  const auto aligned = [&](std::size_t size) {
    return (size + alignment - 1) / alignment * alignment;
  };
  ElfW(Nhdr) note{};
  while (notes.size() >= sizeof note) {
    std::memcpy(&note, notes.data(), sizeof note);
    const std::size_t content = aligned(sizeof note + note.n_namesz);
    const std::size_t end = aligned(content + note.n_descsz);
    if (end > notes.size()) break;
    if (note.n_type == NT_GNU_BUILD_ID && notes.substr(sizeof note, note.n_namesz) == owner) {
      std::string digits;
      for (const unsigned char byte : notes.substr(content, note.n_descsz).substr(0, shown_bytes)) {
        digits += fmt::format("{:02x}", byte);
      }
      return digits;
    }
    notes.remove_prefix(end);
  }
  return "";
}

// The program itself is the first object, even if the dynamic loader was started to run it.
int read_build_id(dl_phdr_info* program, std::size_t /*size*/, void* result) {
  std::string& id = *static_cast<std::string*>(result);
  for (const ElfW(Phdr) & segment : std::span(program->dlpi_phdr, program->dlpi_phnum)) {
    if (segment.p_type != PT_NOTE || !id.empty()) continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as integers
    const auto* const start = reinterpret_cast<const char*>(program->dlpi_addr + segment.p_vaddr);
    id = build_id_in({start, segment.p_memsz}, segment.p_align == 8 ? 8 : 4);
  }
  return 1;
}

}  // namespace

const std::string& build_id() {
  static const std::string id = [] {
    std::string found;
    ::dl_iterate_phdr(read_build_id, &found);
    return found;
  }();
  return id;
}

}  // namespace faultrig
