// The nodes of all bundled targets in one program, which looks at the name by which it was started:
// `raft_kv` and the others are links to it. Most of a node is what all nodes share.
#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <string_view>

#include "targets/host/program.hpp"

namespace faultrig {

#define BUNDLED_TARGET(name)          \
  namespace name {                    \
  SimulatedTarget simulated_target(); \
  }
#include "bundled_targets.inc"
#undef BUNDLED_TARGET

namespace {

struct Bundled {
  SimulatedTarget (*target)();
  host::Program program;
};

int run_by_name(int argc, char** argv) {
  const Bundled known_targets[] = {
#include "bundled_programs.inc"
  };
  std::string_view name = argc > 0 ? argv[0] : "";
  name.remove_prefix(name.rfind('/') + 1);
  std::string known;
  for (const auto& [make_target, program] : known_targets) {
    const SimulatedTarget target = make_target();
    if (target.name == name) return host::run_program(target, program, argc, argv);
    known += (known.empty() ? "" : ", ") + target.name;
  }
  fmt::print(stderr, "`{}` is the name of no bundled node: start this program as one of {}\n", name,
             known);
  return 2;
}

}  // namespace
}  // namespace faultrig

int main(int argc, char** argv) { return faultrig::run_by_name(argc, argv); }
