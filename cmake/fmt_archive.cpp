// The functions of fmt that are not in its headers, for the statically linked programs: Debian
// ships no static library. In header-only mode they are inline functions, and library.cmake tells
// the compiler to emit them all.
#define FMT_HEADER_ONLY
#include <fmt/format.h>
