// Shared libraries that are loaded when one of their functions is first called.
//
// libpq, libmariadb, libssh and Graphviz bring some thirty libraries along, and loading them takes
// longer than checking a small history. The one file that includes such a library redefines each
// function that it calls:
//
//   #define PQclear FAULTRIG_LAZY(pq, PQclear)
//
// A function that is not redefined gives a linker error. cmake/lazy_libraries.cmake has the list.
#pragma once

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <vector>

namespace faultrig {

// Loads the library if necessary, and returns the address of a symbol. `library` is a name without
// "lib" and suffix. Throws EnvironmentError.
void* lazy_symbol(std::string_view library, const char* name);

// Loads all lazy libraries and returns their paths, for making a copy of faultrig that runs
// elsewhere.
std::vector<std::filesystem::path> load_lazy_libraries();

// A string literal that can be a template argument.
template <std::size_t size>
struct SymbolName {
  constexpr SymbolName(const char (&name)[size]) { std::copy_n(name, size, text); }
  char text[size]{};
};

// Returns a symbol of the library, which is looked up only on the first call.
template <typename Type, SymbolName name>
Type& lazy(std::string_view library) {
  static void* const symbol = lazy_symbol(library, name.text);
  return *reinterpret_cast<Type*>(symbol);
}

}  // namespace faultrig

// NOLINTNEXTLINE(bugprone-macro-parentheses): callers may write `::` before it.
#define FAULTRIG_LAZY(library, name) faultrig::lazy<decltype(::name), #name>(#library)
