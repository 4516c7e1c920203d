// Programs that do something wrong, and what is said of them.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "harness/errors.hpp"
#include "live/stepped/stepped_node.hpp"

namespace faultrig::live {
namespace {

constexpr const char* well = R"(
hello='{"dest":"faultrig","body":{"type":"init_ok","in_reply_to":1,"stepped":true}}'
read line; echo "$hello"; echo '{"done":1}'
)";

// A shell script as the first of `nodes` nodes; each step is one input.
class Script {
 public:
  explicit Script(const std::string& text, std::size_t nodes = 1)
      : node_(pool_, {"sh", "-c", text}, {}) {
    std::signal(SIGPIPE, SIG_IGN);
    for (std::size_t i = 1; i <= nodes; ++i) start_.nodes.push_back("n" + std::to_string(i));
    start_.self = "n1";
  }
  // What the node ended with; empty when it goes on.
  std::string start() { return step(start_); }
  std::string step(const Input& input) {
    Effects effects;
    try {
      node_.step(Clocks(NodeTime(0)), input, effects);
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    return "";
  }

 private:
  ProgramPool pool_;
  SteppedNode node_;
  Start start_;
};

void expect_words(const std::string& said, const std::string& words) {
  EXPECT_NE(said.find(words), std::string::npos) << said;
}

TEST(StrangePrograms, each_is_told_by_name) {
  expect_words(Script("echo hello; cat").start(), "it printed `hello`: standard output is only");
  expect_words(Script("read x; echo '{\"done\":1}'; cat").start(), "did not answer `init`");
  expect_words(Script("echo no module >&2; exit 3").start(),
               "it ended with exit code 3; its last words: no module");
  expect_words(Script("exec <&- >&-; sleep 0.5; exit 4").start(), "it ended with exit code 4");
  expect_words(Script("kill -9 $$").start(), "it was ended by signal 9 (Killed)");
  expect_words(Script("exec >&-; sleep 1000").start(), "it closed its standard output");
  expect_words(Script("tr '\\0' x </dev/zero").start(), "without an end of line");
  expect_words(Script("tr '\\0' x </dev/zero >&2").start(), "on standard error at once");
  expect_words(Script("read x; echo '{\"dest\":\"faultrig\",\"body\":{\"type\":\"init_ok\","
                      "\"in_reply_to\":1}}'; cat")
                   .start(),
               "so it cannot be simulated");
}

TEST(StrangePrograms, a_panic_is_named_although_a_long_dump_follows) {
  expect_words(Script("{ printf 'pan'; printf 'ic: no\\n\\ngoroutine 1 [running]:\\n';"
                      "printf 'main.f()\\n\\tnode.go:7 +0x1\\n\\n'; seq 9000; } >&2; exit 2")
                   .start(),
               "its last words: panic: no at node.go:7");
}

TEST(StrangePrograms, what_the_node_was_doing_is_said) {
  Script late(std::string(well) + "read line; echo '{\"done\":1}'");
  EXPECT_EQ(late.start(), "");
  expect_words(late.step(TimerFired{4}),
               "when its timer 4 fired, it said that step 1 is done, and this is step 2");
  Script more(std::string(well) + "read line; echo '{\"done\":2}\n{\"cancel\":1}'");
  EXPECT_EQ(more.start(), "");
  expect_words(more.step(MessageReceived{{"c1", "n1", Value::map({{"type", "read"}})}}),
               "when it was handed `read` from c1, it said more after `done`");
}

TEST(StrangePrograms, a_handler_that_answers_differently_is_found_at_its_step) {
  Script fickle(std::string(well) +
                "read line; echo \"{\\\"event\\\":\\\"$$ $(date +%N)\\\"}\"; cat");
  EXPECT_EQ(fickle.start(), "");
  expect_words(fickle.step(Persisted{1}),
               "when its write 1 was done, it answered the same inputs differently");
}

// What changes as time passes is the same for two processes at one moment, so the second one lags.
TEST(StrangePrograms, a_node_that_goes_by_real_time_is_found) {
  const std::filesystem::path clock =
      std::filesystem::temp_directory_path() / ("stepped_clock_" + std::to_string(getpid()));
  const auto show = [&](const char* time) { std::ofstream(clock) << time; };
  show("one");
  Script timed(std::string(well) + "n=1; while read line; do n=$((n + 1)); read time <'" +
               clock.string() +
               "'; echo \"{\\\"event\\\":\\\"$time\\\"}\"; echo \"{\\\"done\\\":$n}\"; " + "done");
  EXPECT_EQ(timed.start(), "");
  for (int step = 0; step < 24; ++step) EXPECT_EQ(timed.step(Persisted{1}), "") << step;
  show("two");
  std::string said;
  for (int step = 0; step < 40 && said.empty(); ++step) said = timed.step(Persisted{2});
  expect_words(said, "when its write 1 was done, it answered the same inputs differently");
  std::filesystem::remove(clock);
}

TEST(StrangePrograms, a_program_that_is_not_there_is_no_node) {
  ProgramPool pool;
  EXPECT_THROW(SteppedNode(pool, {"/nowhere/program"}, {}), EnvironmentError);
}

TEST(StrangePrograms, nothing_that_a_program_started_outlives_it) {
  const std::filesystem::path fifo =
      std::filesystem::temp_directory_path() / ("stepped_" + std::to_string(getpid()));
  ASSERT_EQ(::mkfifo(fifo.c_str(), 0600), 0);
  {
    // A child in a session of its own holds the fifo open.
    Script parent("setsid sleep 1000 3>'" + fifo.string() + "' & " + well + "cat");
    std::ifstream held(fifo);  // opens when the child has
    EXPECT_EQ(parent.start(), "");
  }
  // Its last writer is gone, so reading ends at once; else it would wait for 1000 s.
  const int reader = ::open(fifo.c_str(), O_RDONLY | O_NONBLOCK);
  char byte = 0;
  EXPECT_EQ(::read(reader, &byte, 1), 0);
  ::close(reader);
  std::filesystem::remove(fifo);
}

}  // namespace
}  // namespace faultrig::live
