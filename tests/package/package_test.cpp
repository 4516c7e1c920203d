// The container image and a packed lab, as users get them: in an empty
// Debian 12.
#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "tests/docker/private_engine_support.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

// Ends the test with what the command said, unless it succeeded.
#define MUST_RUN(...) \
  if (const Result result = __VA_ARGS__; result.exit_code != 0) GTEST_FAIL() << result.output

bool is_there(const std::string& program) {
  return run({"sh", "-c", "command -v " + program}, "/").exit_code == 0;
}

// Left by package.make and package.bookworm: packages/, and bookworm/root.tar, an empty Debian.
fs::path made_folder() { return fs::path(FAULTRIG_BINARY_DIR) / "package_test"; }

// No image can be fetched here, so the empty root stands for Debian's.
TEST(PackageImage, judges_a_history) {
  const std::string root = made_folder() / "bookworm/root.tar",
                    packages = made_folder() / "packages";
  if (!fs::exists(root)) GTEST_SKIP() << "NOT TESTED: " << root << " was not made before";
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  MUST_RUN(run({"docker", "import", root, "debian:12-slim"}, "/"));
  fs::copy_file(fs::path(FAULTRIG_SOURCE_DIR) / "Dockerfile", packages + "/Dockerfile",
                fs::copy_options::overwrite_existing);
  MUST_RUN(run({"docker", "build", "-q", "--build-arg=EXTRA_PACKAGES=", "-t", "faultrig", packages},
               "/"));
  scratch.write("history.txt",
                "check linearizable model=register initial=0\n"
                "p0  |--write 1--|\n"
                "p1                 |--read 0--|\n");
  const Result checked =
      run({"sh", "-c", "docker run --rm -i --network=none faultrig check - <history.txt"},
          scratch.path());
  EXPECT_EQ(checked.exit_code, 1) << checked.output;
  EXPECT_NE(checked.output.find("A stale read"), std::string::npos) << checked.output;
}

// No image can be fetched here, so an empty Debian with pip stands for Python's.
TEST(PackageImage, the_command_for_a_mac_gives_a_shell_that_can_run_a_cluster) {
  if (!fs::exists(made_folder() / "packages")) GTEST_SKIP() << "NOT TESTED: there is no wheel";
  const ScratchFolder scratch;
  const Result root =
      run({"mmdebstrap", "--variant=essential", "--include=python3-pip", "bookworm", "root.tar"},
          scratch.path());
  if (root.exit_code != 0) GTEST_SKIP() << "NOT TESTED: no empty Debian\n" << root.output;
  FAULTRIG_NEED_ENGINE(engine);
  MUST_RUN(run(
      {"docker", "import", "--change=ENV PIP_BREAK_SYSTEM_PACKAGES=1", "root.tar", "python:3-slim"},
      scratch.path()));
  for (const auto& entry : fs::directory_iterator(made_folder() / "packages")) {
    if (entry.path().extension() == ".whl") fs::copy(entry, scratch.path());
  }
  const std::string page = read_file(fs::path(FAULTRIG_SOURCE_DIR) / "docs/install.md");
  const std::size_t begin = page.find("docker run");
  std::string command = page.substr(begin, page.find("\n```", begin) - begin);
  command.replace(command.find("-it"), 3, "-i");  // there is no terminal
  scratch.write("typed",
                "faultrig run raft_kv --nodes 3 --duration 4s --faults partition --seed 3");
  MUST_RUN(run({"sh", "-c", command + " <typed"}, scratch.path()));
  EXPECT_TRUE(fs::exists(scratch.path() / "runs/latest/report.html"));
}

// With few seeds, since it is the zip that is tried and not the solution.
TEST(Package, of_a_lab_grades_in_an_empty_root_without_network_and_privileges) {
  if (::geteuid() != 0) GTEST_SKIP() << "NOT TESTED: making a root file system needs root";
  for (const char* program : {"mmdebstrap", "unzip", "unshare", "setpriv"}) {
    if (!is_there(program)) GTEST_SKIP() << "NOT TESTED: there is no " << program;
  }
  const ScratchFolder scratch;
  const fs::path source = FAULTRIG_SOURCE_DIR;
  const fs::path shipped = source / "labs/register";
  std::string lab = read_file(shipped / "lab.toml");
  const std::string seeds = "seeds = \"1..50\"";
  ASSERT_NE(lab.find(seeds), std::string::npos);
  fs::create_directory(scratch.path() / "lab");
  scratch.write("lab/lab.toml", lab.replace(lab.find(seeds), seeds.size(), "seeds = \"1..2\""));
  MUST_RUN(faultrig({"lab", "package", "./lab", "--output", "lab.zip"}, scratch.path()));
  const Result graded = run({source / "tests/package/as_gradescope", scratch.path() / "lab.zip",
                             shipped / "solutions/right", scratch.path()},
                            "/");
  constexpr int no_root = 77;
  if (graded.exit_code == no_root) GTEST_SKIP() << "NOT TESTED: no empty Debian";
  ASSERT_EQ(graded.exit_code, 0) << graded.output;
  const Value results = parse_json(read_file(scratch.path() / "results.json"));
  EXPECT_EQ(results.integer_or("score", 0), 100) << results.to_string();
  EXPECT_NE(graded.output.find("with limits only, as another user"), std::string::npos)
      << graded.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
