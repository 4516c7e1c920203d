#include "harness/lazy_library.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <link.h>

#include <stdexcept>

#include "harness/errors.hpp"

namespace faultrig {
namespace {

struct LazyLibrary {
  std::string_view name;
  const char* soname;
  const char* folder;  // where the build found it
};

constexpr LazyLibrary lazy_libraries[] = {
#include "lazy_libraries.inc"
};

// The loader's search path comes first, because a package has its own copy there. Graphviz keeps
// its plugins outside of that path.
void* load_library(const LazyLibrary& library) {
  void* handle = ::dlopen(library.soname, RTLD_NOW | RTLD_GLOBAL);
  if (handle == nullptr) {
    handle = ::dlopen(fmt::format("{}/{}", library.folder, library.soname).c_str(),
                      RTLD_NOW | RTLD_GLOBAL);
  }
  if (handle != nullptr) return handle;
  throw EnvironmentError("cannot load", ::dlerror(), 0,
                         fmt::format("install the package that has {}", library.soname));
}

}  // namespace

void* lazy_symbol(std::string_view library, const char* name) {
  const LazyLibrary* known = std::ranges::find(lazy_libraries, library, &LazyLibrary::name);
  if (known == std::end(lazy_libraries)) throw std::logic_error("not a lazily loaded library");
  if (void* symbol = ::dlsym(load_library(*known), name)) return symbol;
  throw EnvironmentError("cannot find", fmt::format("{} in {}", name, known->soname), 0,
                         "build faultrig again with the installed version of that library");
}

std::vector<std::filesystem::path> load_lazy_libraries() {
  std::vector<std::filesystem::path> files;
  for (const LazyLibrary& library : lazy_libraries) {
    link_map* loaded = nullptr;
    ::dlinfo(load_library(library), RTLD_DI_LINKMAP, static_cast<void*>(&loaded));
    files.emplace_back(loaded->l_name);
  }
  return files;
}

}  // namespace faultrig
