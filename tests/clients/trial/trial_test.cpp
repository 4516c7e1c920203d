// Client programs with one mistake each: the trial names it, and finds nothing in the one without.
#include "live/clients/trial/trial.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <vector>

#include "harness/errors.hpp"
#include "live/clients/command.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

// Hands each request on as it is, over a connection of its own. What differs is what it does when
// that gave no answer: $line is the request, say_error CODE answers it.
std::string program(const std::string& without_answer) {
  return R"(
ask() {{
  {{ printf '%s\n' "$line" >&3 && IFS= read -r answer <&3; }} 3<>"/dev/tcp/$1/$2"
}} 2>/dev/null
say() {{ echo "{{\"body\":{{\"type\":\"$1\",\"in_reply_to\":$id$2}}}}"; }}
say_error() {{ say error ",\"code\":$1"; }}
while IFS= read -r line; do
  [[ $line =~ \"msg_id\":([0-9]+) ]]; id=${{BASH_REMATCH[1]}}
  answer=
  if ask "$@"; then echo "$answer"; else )" +
         without_answer + "; fi\ndone";
}

std::vector<std::string> found_in(const std::string& script, const std::string& workload = "") {
  std::signal(SIGPIPE, SIG_IGN);
  std::vector<std::string> found;
  ClientTestConfig trial;
  trial.workload = workload;
  trial.withhold_for = std::chrono::milliseconds(100);
  trial.timeout = patient;
  trial.maker = [&](const NodeAddress& node) {
    ClientSettings settings;
    settings.port = node.port;
    return command_client(settings,
                          {{"/bin/bash", "-c", script, "client", "{address}", "{port}"}, "", {}});
  };
  trial.on_step = [&](const ClientTestStep& step) {
    EXPECT_NE(step.result, ClientTestStep::Result::left_out) << step.name;
    if (step.result == ClientTestStep::Result::failed) found.push_back(step.found);
  };
  const bool is_well = run_client_test(trial);
  EXPECT_EQ(is_well, found.empty());
  return found;
}

using Found = std::vector<std::string>;

TEST(Trial, finds_nothing_in_an_honest_client) {
  EXPECT_EQ(found_in(program("say_error 13")), Found());
  EXPECT_EQ(found_in(program("say_error 13"), "set"), Found());
}

TEST(Trial, names_a_request_that_is_sent_again) {
  const std::string again = "it sent the request again";
  EXPECT_EQ(found_in(program("if ask \"$@\"; then echo \"$answer\"; else say_error 13; fi")),
            (Found{again, again}));
}

TEST(Trial, names_what_is_said_to_have_failed_and_happened) {
  const Found found = found_in(program("say_error 11"));
  ASSERT_EQ(found.size(), 1u);
  EXPECT_TRUE(
      found[0].ends_with("which means that nothing happened, but the server has the value"));
}

TEST(Trial, names_what_is_said_to_be_done_and_is_not) {
  const Found found = found_in(program("say write_ok"));
  EXPECT_EQ(found, (Found{"it acknowledged the write",
                          "it acknowledged the write, but a read did not return it"}));
}

TEST(Trial, says_why_a_client_is_of_no_use) {
  const Found silent = found_in("while read line; do echo hello; done");
  EXPECT_TRUE(silent.back().starts_with("it never connected to 127.0.0.1:")) << silent.back();
  const std::string strange =
      "while read line; do printf '\\0' > /dev/tcp/$1/$2; exec sleep 0; done";
  EXPECT_EQ(found_in(strange).back(),
            "it speaks a protocol that the built-in store does not support");
  EXPECT_THROW(found_in("", "regster"), UsageError);
}

}  // namespace
}  // namespace faultrig::live
