// Starts a program of the relocatable archive with the archive's own C library.
//
// An ELF file names its dynamic loader by an absolute path, so it cannot bring one along. This
// static program is installed as NAME, beside NAME.bin, ld-linux.so and lib/, and runs NAME.bin
// through that loader. It sets no environment variable, so the tested system still gets the host's
// libraries. A Python wheel cannot hold the link in bin/, so it has a copy of this program there.
#include <unistd.h>

#include <array>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

int main(int argc, char** argv) {
  constexpr int environment_error = 3;
  using Path = std::array<char, PATH_MAX + NAME_MAX + 64>;
  Path self{};
  if (argc < 1 || ::readlink("/proc/self/exe", self.data(), PATH_MAX) <= 0) {
    std::perror("faultrig needs /proc to be mounted: /proc/self/exe");
    return environment_error;
  }
  char* const name = std::strrchr(self.data(), '/') + 1;
  name[-1] = '\0';  // `self` is the folder now
  Path loader{}, program{};
  for (const char* below : {"", "/../libexec/faultrig"}) {
    std::snprintf(loader.data(), loader.size(), "%.*s%s/ld-linux.so", PATH_MAX, self.data(), below);
    std::snprintf(program.data(), program.size(), "%.*s%s/%.*s.bin", PATH_MAX, self.data(), below,
                  NAME_MAX, name);
    if (::access(program.data(), F_OK) == 0) break;
  }
  // The loader replaces $ORIGIN after it has split the list, so the folder's name may have colons.
  const std::array<const char*, 6> prefix = {loader.data(), "--library-path", "$ORIGIN/lib",
                                             "--argv0",     argv[0],          program.data()};
  const auto count = static_cast<std::size_t>(argc);
  auto** const command = static_cast<char**>(std::calloc(prefix.size() + count, sizeof(char*)));
  if (command != nullptr) {
    std::memcpy(static_cast<void*>(command), static_cast<const void*>(&prefix), sizeof prefix);
    for (std::size_t i = 1; i < count; ++i) command[prefix.size() + i - 1] = argv[i];
    ::execv(loader.data(), command);
  }
  std::perror(loader.data());
  std::fputs("Unpack the whole archive, and link to bin/faultrig instead of copying it.\n", stderr);
  std::free(static_cast<void*>(command));
  return environment_error;
}
