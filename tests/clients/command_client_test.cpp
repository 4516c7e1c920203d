// Clients that are programs of the user's own, here of a few words of shell.
#include "live/clients/command.hpp"

#include <gtest/gtest.h>

#include <csignal>

#include "harness/errors.hpp"
#include "harness/run/readiness.hpp"
#include "harness/store.hpp"
#include "tests/clients/client_support.hpp"
#include "tests/expected_text.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

const Value ask_anything = Value::map({{"type", "write"}, {"key", 1}, {"value", 2}});
// Answers yes to everything.
constexpr const char* answering =
    R"(sed -u 's/.*"msg_id":\([0-9]*\).*/{{"body":{{"type":"write_ok","in_reply_to":\1}}}}/')";

struct Here : ClientNetwork {
  int open_client_socket(int) override { return -1; }
  NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", 7000}; }
};

class CommandClient : public testing::Test {
 protected:
  CommandClient() { std::signal(SIGPIPE, SIG_IGN); }
  AskingClient client(const std::string& script, std::chrono::milliseconds timeout = patient) {
    ClientSettings settings;
    settings.port = 7000;
    return {command_client(settings, {{"/bin/sh", "-c", script, "{node}", "{address}:{port}"},
                                      folder_.path() / "log"}),
            here_, timeout};
  }
  Here here_;
  ScratchFolder folder_;
};

TEST_F(CommandClient, answers_line_by_line) {
  AskingClient asking = client(answering);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(asking.told(ask_anything),
              R"({"in_reply_to":)" + std::to_string(i + 1) + R"(,"type":"write_ok"})");
  }
}

TEST_F(CommandClient, is_given_only_nodes_that_are_asked_and_follows_its_client) {
  ClientSettings settings;
  settings.run->unasked = {"db"};
  const auto starts = folder_.path() / "starts";
  const std::string script = "echo $0 $1 $2 >> " + starts.string() + "; " + answering;
  AskingClient asking(
      command_client(settings, {{"/bin/sh", "-c", script, "{node}", "{nodes}", "{address:db}"},
                                folder_.path() / "log",
                                {},
                                {"n1", "db", "n2"}}),
      here_);
  for (const char* node : {"n1", "n1", "n2"}) asking.ask(ask_anything, node);
  EXPECT_EQ(read_file(starts), "n1 n1,n2 127.0.0.1\nn2 n1,n2 127.0.0.1\n");
}

TEST_F(CommandClient, that_ends_or_talks_rubbish_is_told_of_and_started_again) {
  EXPECT_EQ(client("read line; exit 1").told(ask_anything), "broken");
  AskingClient rubbish = client("while read line; do echo hello; done");
  EXPECT_TEXT(rubbish.told(ask_anything));
  EXPECT_TRUE(rubbish.told(ask_anything).starts_with("strange"));
}

TEST_F(CommandClient, that_ends_is_told_of_with_its_last_words) {
  AskingClient dying = client("read line; echo out of ideas >&2; exit 3");
  const RpcResult result = dying.ask(ask_anything);
  const auto* failure = std::get_if<RpcFailure>(&result);
  ASSERT_NE(failure, nullptr);
  EXPECT_EQ(failure->failure, TransportFailure::broken) << "it may have asked before";
  EXPECT_TEXT(failure->detail);
}

TEST_F(CommandClient, that_is_late_goes_on_and_its_late_answer_is_nobodys) {
  const std::string marks = (folder_.path() / "starts").string();
  // The second answer comes only with the third request.
  const std::string late =
      "echo started >> " + marks +
      "; {{ read a; echo \"$a\"; read b; read c; echo \"$b\"; echo \"$c\"; cat; }} | " + answering;
  AskingClient asking = client(late, std::chrono::milliseconds(300));
  EXPECT_TRUE(asking.told(ask_anything).starts_with("{\"in_reply_to\":1,"));
  EXPECT_EQ(asking.told(ask_anything), "timed out");
  std::string told = "timed out";
  int number = 2;
  for (; told == "timed out"; ++number) told = asking.told(ask_anything);
  EXPECT_TRUE(told.starts_with("{\"in_reply_to\":" + std::to_string(number) + ",")) << told;
  EXPECT_EQ(read_file(marks), "started\n");
}

TEST_F(CommandClient, that_cannot_be_run_ends_the_run) {
  ClientSettings settings;
  AskingClient missing(command_client(settings, {{"/no/such/program"}, "", {}}), here_);
  EXPECT_THROW(missing.told(ask_anything), EnvironmentError);
}

TEST_F(CommandClient, that_never_gets_to_answer_ends_the_run_with_its_reasons) {
  ClientSettings settings;
  ClientProgram program{{"/bin/sh", "-c", "echo line 2 >&2; echo IndexError >&2; exit 1"},
                        folder_.path() / "log"};
  program.startup_timeout = {};
  AskingClient dying(command_client(settings, program), here_);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(dying.told(ask_anything), "broken");
  try {
    dying.told(ask_anything);
    FAIL() << "it goes on for ever";
  } catch (const UnreadyTarget& error) {
    EXPECT_TEXT(error.object);
    ASSERT_TRUE(error.last_lines);
    EXPECT_EQ(error.last_lines->lines, (std::vector<std::string>{"line 2", "IndexError"}));
  }
}

TEST_F(CommandClient, says_who_served_it) {
  AskingClient asking =
      client(R"(read a; echo '{{"body":{{"in_reply_to":1,"served_by":"n3"}}}}'; )" +
             std::string(answering));
  asking.ask(ask_anything);
  EXPECT_EQ(asking.server(), "n3");
  asking.ask(ask_anything);
  EXPECT_EQ(asking.server(), "");
}

// A client that spreads keys over all nodes has to know them.
TEST_F(CommandClient, is_told_of_all_nodes) {
  ClientSettings settings;
  settings.port = 7000;
  ClientProgram program{{"/bin/sh", "-c", std::string("echo \"$@\" >&2; ") + answering, "sh",
                         "{peers}", "{peers:ADDRESS:PORT }", "{others:NAME}", "{address:n2}"},
                        folder_.path() / "log"};
  program.nodes = {"n1", "n2"};
  AskingClient asking(command_client(settings, program), here_);
  EXPECT_TRUE(asking.told(ask_anything).starts_with("{"));
  EXPECT_EQ(read_file(folder_.path() / "log"),
            "n1=127.0.0.1:7000,n2=127.0.0.1:7000 127.0.0.1:7000 127.0.0.1:7000  n2 127.0.0.1\n");
}

}  // namespace
}  // namespace faultrig::live
