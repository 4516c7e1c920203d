// Whole simulated runs of programs that do something without end: the run ends, and says by name
// what was wrong.
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "experiment/simulated_run.hpp"
#include "experiment/targets.hpp"
#include "live/stepped/stepped_target.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// A node in shell that answers `init`, and then does `work` for every input; it has the step in
// $step and its own name in $me.
std::string node_that(const std::string& work) {
  return R"(while read -r line; do
  step=$((step + 1))
  case $line in
    *'"type":"init"'*)
      step=1 me=${line#*'"dest":"'}; me=${me%%'"'*}
      echo '{"dest":"faultrig","body":{"type":"init_ok","in_reply_to":1,"stepped":true}}' ;;
    *)
      )" +
         work +
         R"( ;;
  esac
  echo "{\"done\":$step}"
done
)";
}

class EndlessPrograms : public testing::Test {
 public:
  EndlessPrograms()
      : folder_(fs::temp_directory_path() / ("faultrig_endless_" + std::to_string(getpid()))) {
    std::signal(SIGPIPE, SIG_IGN);
    find_program_target = live::stepped_target;
    fs::create_directory(folder_);
  }
  ~EndlessPrograms() override { fs::remove_all(folder_); }
  EndlessPrograms(const EndlessPrograms&) = delete;
  EndlessPrograms& operator=(const EndlessPrograms&) = delete;

 protected:
  // Everything that is said of how the nodes ended.
  std::string ends_of(const std::string& name, const std::string& work) const {
    std::ofstream(folder_ / (name + ".sh")) << node_that(work);
    std::ofstream(folder_ / (name + ".toml"))
        << "name = \"" << name << "\"\nworkloads = [\"register\"]\n[node]\nstdio = true\n"
        << "command = [\"sh\", \"{manifest}/" << name << ".sh\"]\n";
    const RunPlan plan = read_plan("[run]\ntarget = \"" + name +
                                       "\"\nname = \"endless\"\nbackend = \"sim\"\n"
                                       "workload = \"register\"\nseed = 1\nnodes = 3\nclients = 3\n"
                                       "rate = 30\nduration_ms = 2000\n",
                                   "plan.toml");
    const JudgedRun run = simulate(plan, read_manifest_file(folder_ / (name + ".toml")));
    EXPECT_EQ(run.judgement.validity, Validity::unknown);
    std::string ends = run.record.environment_error.value_or(RunError()).message + "\n";
    for (const NodeRecord& node : run.record.nodes) {
      for (const std::string& death : node.deaths) ends += node.name + ": " + death + "\n";
      ends += node.name + " at the end: " + node.down_at_end + "\n";
    }
    return ends;
  }

 private:
  fs::path folder_;
};

void expect_words(const std::string& said, const std::string& words) {
  EXPECT_NE(said.find(words), std::string::npos) << words << " in\n" << said;
}

TEST_F(EndlessPrograms, one_that_sends_itself_messages) {
  expect_words(ends_of("sender", R"(echo "{\"src\":\"$me\",\"dest\":\"$me\",\"body\":{}}")"),
               "it answers messages with messages without end");
}

TEST_F(EndlessPrograms, one_that_sets_timers_of_no_length) {
  expect_words(ends_of("timer", R"(echo '{"timer":0,"after":0}')"),
               "does it set timers of no length, again and again?");
}

TEST_F(EndlessPrograms, one_that_is_never_done) {
  expect_words(ends_of("printer", R"(yes '{"cancel":1}')"),
               "it had more than 100000 effects and was not done");
}

// Once it is known, the other nodes cost no more than a moment each.
TEST_F(EndlessPrograms, one_that_hangs) {
  const std::string ends = ends_of("sleeper", "sleep 1000");
  expect_words(ends, "it took too long: 10 s of sleep, and no answer");
  expect_words(ends, "it took too long: 0.5 s of sleep, and no answer");
}

}  // namespace
}  // namespace faultrig
