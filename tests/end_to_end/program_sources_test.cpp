// Where the programs of a manifest come from, on hosts whose PATH the tests make up.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

class ProgramSourcesTest : public testing::Test {
 protected:
  ProgramSourcesTest() {
    fs::create_directory(scratch_.path() / "bin");
    const Result linked =
        run({"sh", "-c",
             "for name in env timeout sh mkdir cp; do ln -s $(command -v $name) bin/; done"},
            scratch_.path());
    EXPECT_EQ(linked.exit_code, 0) << linked.output;
    scratch_.write("target.toml", R"(name = "store"
workloads = ["register"]
nodes = 1
packages = ["store"]
programs.names = ["store|fork-of-store"]
programs.conda = ["store"]
programs.version = ["{store}", "--version"]
options.store = "{packages}/programs/store"
node.command = ["{store}", "--node", "{node}", "--peers", "{peers}", "--data", "{data}"]
)");
  }

  void write_script(const std::string& name, const std::string& text) const {
    fs::permissions(scratch_.write(name, "#!/bin/sh\n" + text), fs::perms::owner_all);
  }
  void write_store(const std::string& name, const std::string& version) const {
    write_script(name, "[ \"$1\" != --version ] || exec sh -c 'echo store " + version + "'\nexec " +
                           program("raft_kv") + " \"$@\"\n");
  }
  Result run_store() const {
    return run({"env", "PATH=" + (scratch_.path() / "bin").string(),
                "XDG_CACHE_HOME=" + scratch_.path().string(), program("faultrig"), "run",
                "./target.toml", "--faults", "none", "--duration", "1s"},
               scratch_.path());
  }

  ScratchFolder scratch_;
};

TEST_F(ProgramSourcesTest, without_any_source_the_run_is_refused_with_the_fix) {
  const Result result = run_store();
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("--set target.store=PATH"), std::string::npos) << result.output;
  EXPECT_FALSE(fs::exists(scratch_.path() / "runs"));
}

TEST_F(ProgramSourcesTest, conda_is_the_last_resort_and_path_goes_before_it) {
  write_store("from-conda", "1.2");
  write_script("bin/micromamba",
               "while [ \"$1\" != --prefix ]; do shift; done\nmkdir -p $2/bin && cp from-conda "
               "$2/bin/store\n");
  Result result = run_store();
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find(" 1.2"), std::string::npos) << result.output;
  write_store("bin/fork-of-store", "3.4-fork");
  result = run_store();
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("3.4-fork"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
