// `faultrig check` on small histories as people write and paste them: what is right is never called
// wrong, and what the text leaves open is unknown.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Paste {
  const char* what;
  std::vector<std::string> flags;
  std::string text;
  int exit_code;
  const char* says = "";
  const char* never_says = nullptr;
};

void PrintTo(const Paste& paste, std::ostream* out) { *out << paste.what; }

// Fields of records, one after the other: each begins when the last has ended.
std::string records(const std::vector<std::string>& fields) {
  std::string text;
  int time = 0;
  for (const std::string& one : fields) {
    text += "{\"client\":1," + one + ",\"start\":" + std::to_string(time + 1);
    if (one.find("\"end\"") == std::string::npos) text += ",\"end\":" + std::to_string(time + 2);
    text += "}\n";
    time += 3;
  }
  return text;
}

std::string lines_with(const std::string& between) {
  return "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n" + between +
         "\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t2\n";
}

class Pastes : public testing::TestWithParam<Paste> {};

TEST_P(Pastes, get_the_verdict_that_they_carry) {
  const Paste& paste = GetParam();
  const ScratchFolder scratch;
  scratch.write("history", paste.text);
  std::vector<std::string> arguments = {"check", "history"};
  arguments.insert(arguments.end(), paste.flags.begin(), paste.flags.end());
  const Result result = faultrig(arguments, scratch.path());
  EXPECT_EQ(result.exit_code, paste.exit_code) << paste.text << result.output;
  EXPECT_NE(result.output.find(paste.says), std::string::npos) << result.output;
  if (paste.never_says != nullptr) {
    EXPECT_EQ(result.output.find(paste.never_says), std::string::npos) << result.output;
  }
}

const std::vector<std::string> counter = {"--checker", "counter"};
const std::vector<std::string> set_full = {"--checker", "set-full"};
const std::vector<std::string> queue = {"--checker", "total-queue"};

INSTANTIATE_TEST_SUITE_P(
    WordsOfCheckers, Pastes,
    testing::Values(
        Paste{
            "increments", counter,
            records({R"("op":"inc")", R"("op":"incr")", R"("op":"up")", R"("op":"get","value":3)"}),
            0},
        Paste{"an impossible sum", counter, records({R"("op":"incr")", R"("op":"read","value":3)"}),
              1},
        Paste{"a reset", counter,
              records({R"("op":"incr")", R"("op":"reset")", R"("op":"read","value":0)"}), 2,
              "counter supports add, increment, decrement, read, but not reset"},
        Paste{"an insert that is kept", set_full,
              records({R"("op":"insert","value":1)", R"("op":"read","value":[1])"}), 0},
        Paste{"an insert that is lost", set_full,
              records({R"("op":"insert","value":1)", R"("op":"insert","value":2)",
                       R"("op":"read","value":[1])"}),
              1},
        Paste{"a remove", set_full,
              records({R"("op":"add","value":1)", R"("op":"add","value":2)",
                       R"("op":"remove","value":1)", R"("op":"read","value":[2])"}),
              2, "not remove"},
        Paste{"messages", queue,
              records({R"("op":"publish","value":1)", R"("op":"consume","value":1)"}), 0},
        Paste{"a message that comes twice", queue,
              records({R"("op":"publish","value":1)", R"("op":"consume","value":1)",
                       R"("op":"consume","value":1)"}),
              1}));

INSTANTIATE_TEST_SUITE_P(
    Fields, Pastes,
    testing::Values(
        Paste{"amounts of a counter", counter,
              records({R"("op":"add","delta":3)", R"("op":"add","by":4)",
                       R"("op":"add","quantity":1)", R"("op":"add","step":2)",
                       R"("op":"read","value":10)"}),
              0},
        Paste{"more permits than there are",
              {"--model", "semaphore", "--initial", "3"},
              records({R"("op":"acquire","permits":2)", R"("op":"acquire","permits":2)"}),
              1},
        Paste{"a value in a field for people",
              {},
              records({R"("op":"write","message":"hi")", R"("op":"read","result":"hi")"}),
              2,
              "does not say its value"},
        Paste{"a cas with an old and a new value",
              {},
              records({R"("op":"write","value":1)", R"("op":"cas","old_value":1,"new_value":2)",
                       R"("op":"read","value":2)"}),
              0},
        Paste{"a cas that cannot have matched",
              {},
              records({R"("op":"write","value":1)", R"("op":"cas","old_value":3,"new_value":2)",
                       R"("op":"read","value":2)"}),
              1},
        Paste{"an end of 0",
              {},
              records({R"("op":"write","value":1)", R"("op":"write","value":2,"end":0)",
                       R"("op":"read","value":2)"}),
              0},
        Paste{"completions without f",
              {},
              R"({"process":0,"type":"invoke","f":"write","value":1}
                 {"process":0,"type":"ok"}
                 {"process":1,"type":"invoke","f":"read"}
                 {"process":1,"type":"ok","value":1})",
              0},
        Paste{"events that an id joins",
              {},
              R"({"id":"a","type":"invoke","f":"write","value":1}
                 {"id":"b","type":"invoke","f":"read"}
                 {"id":"b","type":"ok","f":"read","value":1}
                 {"id":"a","type":"ok","f":"write"})",
              0},
        Paste{"a time that is none",
              {},
              R"({"client":1,"op":"write","value":1,"start":"half past","end":5})",
              254,
              "`half past` is not a valid time"},
        Paste{
            "times of Go",
            {},
            R"({"client":1,"op":"write","value":1,"start":"2024-05-01 10:00:00.1 +0000 UTC m=+0.1",
                  "end":"2024-05-01 12:00:00.2 +0200 CEST m=+0.2"}
                 {"client":1,"op":"read","value":1,"start":"2024-05-01 10:00:00.3 +0000 UTC m=+0.3",
                  "end":"2024-05-01 10:00:00.4 +0000 UTC m=+0.4"})",
            0}));

INSTANTIATE_TEST_SUITE_P(
    Gaps, Pastes,
    testing::Values(
        Paste{"none", {}, lines_with(""), 1},
        Paste{"a quoted event that breaks off before others",
              {},
              "> {:process 0, :type :invoke, :f :write, :value 1}\n"
              "> {:process 0, :type :ok, :f :write, :value 1}\n"
              "> {:process 1, :type :invoke, :f :read, :value\n"
              "> {:process 0, :type :invoke, :f :read, :value nil}\n"
              "> {:process 0, :type :ok, :f :read, :value 7}\n",
              254},
        Paste{"dots", {}, lines_with("..."), 2, "omitted on line 3"},
        Paste{"dots in brackets", {}, lines_with("[...]"), 2, "is omitted"},
        Paste{"one character", {}, lines_with("…"), 2, "is omitted"},
        Paste{"a word", {}, lines_with("(snip)"), 2, "is omitted"},
        Paste{"a comment", {}, lines_with(";; 12 lines omitted"), 2, "is omitted"},
        Paste{"the rest of a trace", {}, lines_with("\tat a.B(C.java:1)\n\t... 12 more"), 1},
        Paste{"around the events", {}, "...\n" + lines_with("") + "...\n", 1},
        Paste{"where events no longer fit",
              {},
              "0\t:invoke\t:write\t1\n...\n0\t:invoke\t:write\t2\n",
              2,
              "is omitted"},
        Paste{"a set that lost an element", set_full,
              "0\t:invoke\t:add\t1\n0\t:ok\t:add\t1\n...\n0\t:invoke\t:add\t2\n"
              "0\t:ok\t:add\t2\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t[1]\n",
              1},
        Paste{"a set with one that was added there", set_full,
              "0\t:invoke\t:add\t1\n0\t:ok\t:add\t1\n...\n1\t:invoke\t:read\tnil\n"
              "1\t:ok\t:read\t[1 2]\n",
              2, "is omitted"}));

Paste with_status(const char* what, const char* status, int seen, int exit_code) {
  return {what,
          {},
          records({R"("op":"write","value":1,"status":"ok")",
                   std::string(R"("op":"write","value":2,"status":")") + status + '"',
                   R"("op":"read","status":"ok","value":)" + std::to_string(seen)}),
          exit_code};
}

INSTANTIATE_TEST_SUITE_P(Refusals, Pastes,
                         testing::Values(with_status("failed and seen", "failed", 2, 2),
                                         with_status("aborted and seen", "aborted", 2, 2),
                                         with_status("conflict and seen", "conflict", 2, 2),
                                         with_status("failed and not seen", "failed", 1, 0),
                                         with_status("failed, and a third seen", "failed", 3, 1),
                                         with_status("timeout and seen", "timeout", 2, 0)));

INSTANTIATE_TEST_SUITE_P(
    Hints, Pastes,
    testing::Values(
        Paste{"locks", {}, records({R"("op":"lock")", R"("op":"unlock")"}), 2, "--model mutex"},
        Paste{"ids",
              {},
              records({R"("op":"generate","result":1)"}),
              2,
              "checked with --checker unique-ids"},
        Paste{"rows",
              {},
              records({R"("op":"write","value":1)", R"("op":"read","value":[])"}),
              1,
              "",
              "ever wrote"},
        Paste{"a failed write that was read",
              {},
              "0\t:invoke\t:write\t1\n0\t:fail\t:write\t1\n1\t:invoke\t:read\tnil\n"
              "1\t:ok\t:read\t1\n",
              1,
              "",
              "weak evidence"},
        Paste{"rows with names",
              {},
              "alice |--write 1--|\nbob                 |--read 2--|\n",
              1,
              "bob"}));

}  // namespace
}  // namespace faultrig::end_to_end
