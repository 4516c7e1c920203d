// Starts a program of the relocatable archive with the archive's own C library.
//
// An ELF file names its dynamic loader by an absolute path, so it cannot bring one along. This
// static program is installed as NAME, beside NAME.bin, ld-linux.so and lib/, and runs NAME.bin
// through that loader. It sets no environment variable, so the tested system still gets the host's
// libraries.
#include <unistd.h>

#include <array>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

int main(int argc, char** argv) {
  constexpr int environment_error = 3;
  using Path = std::array<char, PATH_MAX + 32>;
  Path self{};
  if (argc < 1 || ::readlink("/proc/self/exe", self.data(), PATH_MAX) <= 0) {
    std::perror("faultrig needs /proc to be mounted: /proc/self/exe");
    return environment_error;
  }
  const auto folder = static_cast<int>(std::strrchr(self.data(), '/') - self.data());
  Path loader{}, program{};
  std::snprintf(loader.data(), loader.size(), "%.*s/ld-linux.so", folder, self.data());
  std::snprintf(program.data(), program.size(), "%.*s.bin", PATH_MAX, self.data());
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
