// The spellings in which people's programs write the same few operations, in events and records.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

std::vector<std::string> tales_in(std::string_view text) {
  std::vector<std::string> lines;
  const AnyHistory read = read_any_history(text, "h");
  for (const Operation& operation : read.history.operations()) lines.push_back(describe(operation));
  return lines;
}

struct Spelling {
  const char* what;
  const char* text;
  std::vector<std::string> tales;
};

void PrintTo(const Spelling& spelling, std::ostream* out) { *out << spelling.what; }

class ForeignSpellings : public testing::TestWithParam<Spelling> {};

TEST_P(ForeignSpellings, mean_the_same) {
  EXPECT_EQ(tales_in(GetParam().text), GetParam().tales) << GetParam().text;
}

const std::vector<std::string> written_and_read = {"write 1", "read -> 1"};
const std::vector<std::string> second_is_unknown = {"write 1", "write 2 (unknown)", "read -> 1"};

INSTANTIATE_TEST_SUITE_P(
    OfRecords, ForeignSpellings,
    testing::Values(
        Spelling{"the value of a read is what it returned",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2}
                    {"client":2,"op":"read","value":1,"start":3,"end":4})",
                 written_and_read},
        Spelling{"dates, a path and a body",
                 R"({"worker":"a","method":"put","path":"/x","body":1,"status":201,
                     "begin":"2024-05-01T10:00:00.1Z","finish":"2024-05-01T10:00:00.2Z"}
                    {"worker":"b","method":"get","path":"/y","status":404,
                     "begin":"2024-05-01T12:00:00,3+02:00","finish":"2024-05-01 10:00:00.4"})",
                 {"[\"/x\"] put 1", "[\"/y\"] get -> nil"}},
        Spelling{"units in names and in values",
                 R"({"thread":1,"op":"read","result":1,"start_ms":3,"end_ms":"4.5"}
                    {"thread":2,"op":"write","value":1,"start_ms":1,"end_ms":2})",
                 written_and_read},
        Spelling{"quoted numbers and units",
                 R"({"thread":1,"op":"read","result":1,"start":"3ms","end":"4 s"}
                    {"thread":2,"op":"write","value":1,"start":"100us","end":"2ms"})",
                 written_and_read},
        Spelling{"whole seconds among others",
                 R"({"thread":1,"op":"read","result":1,"start":3,"end":3.5}
                    {"thread":2,"op":"write","value":1,"start":1.5,"end":2})",
                 written_and_read},
        Spelling{"a duration",
                 R"({"client":1,"op":"write","value":1,"start":1,"latency":1}
                    {"client":2,"op":"read","value":1,"end":9,"latency":3})",
                 written_and_read},
        Spelling{"a response that is a time",
                 R"({"client":1,"op":"write","value":1,"invoke":1,"response":2}
                    {"client":2,"op":"read","value":1,"invoke":3,"response":4})",
                 written_and_read},
        Spelling{"a response that is an answer",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2}
                    {"client":2,"op":"read","start":3,"end":4,"response":1})",
                 written_and_read},
        Spelling{"an unset flag",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2,"acked":true}
                    {"client":1,"op":"write","value":2,"start":3,"end":4,"acked":false}
                    {"client":2,"op":"read","value":1,"start":5,"end":6,"acked":true})",
                 second_is_unknown},
        Spelling{"codes of HTTP",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2,"code":200}
                    {"client":1,"op":"write","value":2,"start":3,"end":4,"code":"503"}
                    {"client":2,"op":"read","value":1,"start":5,"end":6,"code":200})",
                 second_is_unknown},
        Spelling{"a result that is the outcome",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2,"result":"ok"}
                    {"client":1,"op":"write","value":2,"start":3,"end":4,"result":"TIMEOUT"}
                    {"client":2,"op":"read","result":1,"start":5,"end":6})",
                 second_is_unknown},
        Spelling{"an error",
                 R"({"client":1,"op":"write","value":1,"start":1,"end":2,"error":"none"}
                    {"client":1,"op":"write","value":2,"start":3,"end":4,"error":"connection reset"}
                    {"client":2,"op":"read","value":1,"start":5,"end":6,"error":null})",
                 second_is_unknown},
        Spelling{
            "a table and a row",
            R"({"client":1,"op":"write","db":"d","table":"t","row":1,"value":1,"start":1,"end":2}
                    {"client":2,"op":"read","db":"d","table":"u","row":1,"result":2,"start":3,
                     "end":4})",
            {"[\"t\"] write 1", "[\"u\"] read -> 2"}},
        Spelling{"a cas and a transfer in fields of their own",
                 R"({"client":1,"op":"compare-and-set","expected":null,"new":2,"start":1,"end":2}
                    {"client":1,"op":"transfer","from":"a","to":"b","amount":5,"start":3,"end":4})",
                 {"compareandset [null,2]", "transfer {\"amount\":5,\"from\":\"a\",\"to\":\"b\"}"}},
        Spelling{"a list beside other things",
                 R"({"config":{"nodes":3},"records":[
                     {"client":1,"op":"write","value":1,"start":1,"end":2}]})",
                 {"write 1"}},
        Spelling{"EDN", "{:client 1 :op :read :value 1 :start-ns 1 :end-ns 2}", {"read -> 1"}}));

INSTANTIATE_TEST_SUITE_P(
    OfEvents, ForeignSpellings,
    testing::Values(
        Spelling{"input and output",
                 R"({"type":"invoke","f":"write","input":1,"process":0}
                    {"type":"ok","f":"write","input":1,"process":0}
                    {"type":"invoke","f":"read","process":0}
                    {"type":"ok","f":"read","process":0,"output":1})",
                 written_and_read},
        Spelling{"calls and returns",
                 R"({"event":"call","op":"write","arg":1,"client":"a","ts":1}
                    {"event":"return","op":"write","client":"a","ts":2}
                    {"event":"call","op":"read","client":"b","ts":3}
                    {"event":"return","op":"read","ret":1,"client":"b","ts":4})",
                 written_and_read},
        Spelling{"the kind of event and of operation the other way round",
                 R"({"op":"begin","type":"write","args":[1],"session":1}
                    {"op":"end","type":"write","session":1}
                    {"op":"begin","type":"read","args":[],"session":1}
                    {"op":"end","type":"read","result":1,"session":1})",
                 written_and_read},
        Spelling{"an outcome of its own",
                 R"({"type":"request","f":"write","value":1,"process":0}
                    {"type":"response","f":"write","process":0,"success":true}
                    {"type":"request","f":"write","value":2,"process":0}
                    {"type":"response","f":"write","process":0,"status":"timeout"}
                    {"type":"request","f":"read","process":1}
                    {"type":"response","f":"read","value":1,"process":1})",
                 second_is_unknown},
        Spelling{"a key within the value",
                 R"({"type":"invoke","f":"write","value":{"key":"x","value":1},"process":0}
                    {"type":"ok","f":"write","value":{"key":"x","value":1},"process":0})",
                 {"[\"x\"] write 1"}},
        Spelling{"ids of calls, and no process",
                 R"({"type":"invoke","f":"write","value":1,"request_id":7}
                    {"type":"invoke","f":"read","request_id":8}
                    {"type":"ok","value":1,"request_id":8}
                    {"type":"ok","value":1,"request_id":7})",
                 written_and_read},
        Spelling{"another name for the key",
                 "{:type :invoke :f :write :process 1 :value 1 :register 3}\n"
                 "{:type :ok :f :write :process 1 :value 1 :register 3}\n"
                 "{:type :invoke :f :read :process 1 :value nil :register 5}\n",
                 {"[3] write 1", "[5] read (unknown)"}},
        Spelling{"lines like ours with a field that says more",
                 R"({"index":0,"time":1,"type":"invoke","process":0,"f":"read","register":1}
{"index":1,"time":2,"type":"ok","process":0,"f":"read","value":5,"register":1}
{"index":2,"time":3,"type":"invoke","process":0,"f":"write","value":6,"register":2}
)",
                 {"[1] read -> 5", "[2] write 6 (unknown)"}}));

// The same records under names that are drawn for each file, against the tales that they must tell.
class RandomNames {
 public:
  explicit RandomNames(unsigned seed) : random_(seed) {}

  std::string one_of(std::initializer_list<const char*> names) {
    return std::data(names)[random_() % names.size()];
  }
  int below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }

 private:
  std::mt19937 random_;
};

TEST(ForeignSpellings, names_drawn_at_random_mean_the_same) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    RandomNames names(seed);
    const std::string client =
        names.one_of({"client", "ClientId", "thread", "worker_id", "session"});
    const std::string f = names.one_of({"op", "f", "Operation", "method", "action", "type"});
    const std::string key = names.one_of({"key", "register", "accountId", "table_name", "path"});
    const std::string written = names.one_of({"value", "arg", "input", "data"});
    const std::string read = names.one_of({"value", "result", "output", "returnValue", "ret_val"});
    const std::string unit = names.one_of({"", "_ns", "_us", "Ms", "-seconds"});
    const std::string start = names.one_of({"start", "begin", "call", "invokeTime"}) + unit;
    const std::string end = names.one_of({"end", "finish", "return", "completedAt"}) + unit;
    const std::string outcome = names.one_of({"status", "outcome", "state"});
    std::string text;
    std::vector<std::string> tales;
    const int count = 2 + names.below(5);
    for (int i = 0; i < count; ++i) {
      const bool is_read = i == 0 || names.below(2) == 0, is_done = i < 2 || names.below(3) > 0;
      const int object = i < 2 ? i : names.below(3), value = names.below(9);
      text += fmt::format(
          R"({{"{}":{},"{}":"{}","{}":"k{}","{}":{},"{}":{},"{}":{},"{}":"{}"}})"
          "\n",
          client, names.below(3), f, is_read ? "read" : "write", key, object,
          is_read ? read : written, value, start, 10 * i, end, 10 * i + 5, outcome,
          is_done ? names.one_of({"ok", "SUCCESS", "done"}) : names.one_of({"timeout", "error"}));
      tales.push_back(fmt::format(
          "[\"k{}\"] {}", object,
          is_read ? (is_done ? fmt::format("read -> {}", value) : std::string("read (failed)"))
                  : fmt::format("write {}{}", value, is_done ? "" : " (unknown)")));
    }
    ASSERT_EQ(tales_in(text), tales) << "seed " << seed << "\n" << text;
  }
}

std::vector<std::string> suppositions_in(std::string_view text, Keyed keyed = Keyed::find_out) {
  std::vector<std::string> all;
  const AnyHistory read = read_any_history(text, "h", std::nullopt, keyed);
  for (const OtherReading& reading : read.history.other_readings()) {
    all.push_back(reading.supposition);
  }
  return all;
}

bool has(const std::vector<std::string>& texts, std::string_view words) {
  return texts.size() == 1 && texts[0].find(words) != std::string::npos;
}

std::string two_with(std::string_view first, std::string_view second) {
  return R"({"client":1,"op":"write","value":1,"start":1,"end":2)" + std::string(first) +
         "}\n"
         R"({"client":2,"op":"read","value":null,"start":3,"end":4)" +
         std::string(second) + "}\n";
}

TEST(ForeignDoubts, an_unknown_field_may_name_the_object) {
  const std::string text = two_with(R"(,"thing":4)", R"(,"thing":5)");
  EXPECT_TRUE(has(suppositions_in(text), "the field \"thing\" may name the object"));
  EXPECT_TRUE(suppositions_in(text, Keyed::no).empty()) << "the user said that it does not";
  const AnyHistory read = read_any_history(text, "h");
  const History other = read.history.other_readings()[0].read(read.history);
  EXPECT_EQ(describe(other.operations()[1]), "[5] read -> nil");
  EXPECT_TRUE(has(read.warnings, "\"thing\"")) << "it differs and was not used";
}

TEST(ForeignDoubts, fields_for_people_change_no_verdict) {
  for (const char* field : {"comment", "trace_id", "hostname", "attempt", "msg", "my_id"}) {
    const std::string name = std::string(",\"") + field + "\":";
    EXPECT_TRUE(suppositions_in(two_with(name + "\"a\"", name + "\"b\"")).empty()) << field;
  }
  const std::string same = R"(,"thing":4)";
  EXPECT_TRUE(suppositions_in(two_with(same, same)).empty());
  EXPECT_TRUE(read_any_history(two_with(same, same), "h").warnings.empty());
}

TEST(ForeignDoubts, a_read_whose_answer_was_not_found) {
  const std::string write = R"({"client":1,"op":"write","value":1,"start":1,"end":2})";
  EXPECT_TRUE(has(suppositions_in(write + R"({"client":2,"op":"read","blob":1,"start":3,"end":4})"),
                  "no completed read says what it returned: if it is in \"blob\""));
  const std::string one_of_two = write + R"({"client":2,"op":"read","value":1,"start":3,"end":4}
                 {"client":2,"op":"read","start":5,"end":6})";
  EXPECT_TRUE(has(suppositions_in(one_of_two), "line 2 completes does not say"));
  const AnyHistory read = read_any_history(one_of_two, "h");
  const OtherReading& silent = read.history.other_readings()[0];
  EXPECT_TRUE(silent.only_acquits);
  EXPECT_EQ(silent.read(read.history).operations()[2].outcome, Outcome::fail);
}

TEST(ForeignDoubts, an_outcome_in_an_unknown_word) {
  const AnyHistory read = read_any_history(
      R"({"client":1,"op":"write","value":1,"start":1,"end":2,"status":"blorp"}
         {"client":2,"op":"read","value":null,"start":3,"end":4,"status":"ok"})",
      "h");
  EXPECT_EQ(read.history.operations()[0].outcome, Outcome::info);
  ASSERT_EQ(read.history.other_readings().size(), 1U);
  const History other = read.history.other_readings()[0].read(read.history);
  EXPECT_EQ(other.operations()[0].outcome, Outcome::ok);
  EXPECT_LT(other.operations()[0].completed_at, other.operations()[1].invoked_at);
}

TEST(ForeignDoubts, one_time_and_a_duration) {
  const auto with_second_at = [](int time) {
    return R"({"client":1,"op":"write","value":1,"time":100,"latency":10}
              {"client":1,"op":"write","value":2,"time":)" +
           std::to_string(time) + R"(,"latency":30})";
  };
  EXPECT_TRUE(has(suppositions_in(with_second_at(200)), "rename the field to start or end"));
  EXPECT_TRUE(suppositions_in(with_second_at(120)).empty()) << "else the client does two at once";
}

}  // namespace
}  // namespace faultrig
