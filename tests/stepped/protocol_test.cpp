#include "live/stepped/protocol.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"

namespace faultrig::live {
namespace {

using namespace std::chrono_literals;

Effect effect_in(const std::string& line) {
  return std::get<Effect>(parse_program_line(line, "n1"));
}

std::string breach_of(const std::string& line) {
  try {
    parse_program_line(line, "n1");
  } catch (const SteppedProtocolError& breach) {
    return breach.what();
  }
  return "none";
}

Value said(const Input& input) {
  const std::string line =
      encode_program_input(7, Clocks(5ns, 6ns), input, {{"slow"}, {{"quorum", 2}}, "set"});
  EXPECT_EQ(line.find('\n'), line.size() - 1) << line;
  return parse_json(line);
}

TEST(SteppedProtocol, every_input_is_a_line_with_its_step_and_the_clocks) {
  const Value body = Value::map({{"type", "read"}, {"key", 3}});
  const auto with = [](Value::Map fields) {
    fields.insert(fields.end(), {{"step", 7}, {"now", 5}, {"wall", 6}});
    return Value(fields);
  };
  EXPECT_EQ(said(MessageReceived{{"c1", "n1", body}}),
            with({{"src", "c1"}, {"dest", "n1"}, {"body", body}}));
  EXPECT_EQ(said(TimerFired{2}), with({{"timer", 2}}));
  EXPECT_EQ(said(Persisted{9}), with({{"written", 9}}));
}

TEST(SteppedProtocol, init_is_that_of_maelstrom_and_says_what_else_a_node_is_to_know) {
  Start start{"n1", {"n1", "n2"}, {{"log", "a\nb"}}, Random(4)};
  const Value line = said(start);
  EXPECT_EQ(line.string_or("dest", ""), "n1");
  const Value& body = *line.find("body");
  EXPECT_EQ(body.string_or("type", ""), "init");
  EXPECT_EQ(body.string_or("node_id", ""), "n1");
  EXPECT_EQ(*body.find("node_ids"), Value::list({"n1", "n2"}));
  const Value& stepped = *body.find("stepped");
  EXPECT_EQ(*stepped.find("disk"), Value::map({{"log", "a\nb"}}));
  EXPECT_EQ(*stepped.find("bugs"), Value::list({"slow"}));
  EXPECT_EQ(*stepped.find("options"), Value::map({{"quorum", 2}}));
  EXPECT_EQ(stepped.string_or("workload", ""), "set");
  const std::int64_t seed = stepped.integer_or("seed", -1);
  EXPECT_GE(seed, 0);
  EXPECT_LT(seed, std::int64_t{1} << 53) << "a double does not hold it";
}

TEST(SteppedProtocol, every_effect_is_read) {
  const auto sent = std::get<SendEffect>(effect_in(R"({"dest":"n2","body":{"type":"x"}})"));
  EXPECT_EQ(sent.message, (Message{"n1", "n2", Value::map({{"type", "x"}})}));
  const auto set = std::get<SetTimerEffect>(effect_in(R"({"timer":3,"after":50})"));
  EXPECT_EQ(set.timer, 3u);
  EXPECT_EQ(set.after, 50ns);
  EXPECT_EQ(std::get<CancelTimerEffect>(effect_in(R"({"cancel":3})")).timer, 3u);
  const auto write = std::get<DiskWrite>(effect_in(R"({"append":"log","text":"a\n","id":1})"));
  EXPECT_EQ(write.kind, DiskWrite::Kind::append);
  EXPECT_EQ(write.file, "log");
  EXPECT_EQ(write.bytes, "a\n");
  EXPECT_TRUE(write.sync);
  const auto whole =
      std::get<DiskWrite>(effect_in(R"({"replace":"log","text":"","id":2,"sync":false})"));
  EXPECT_EQ(whole.kind, DiskWrite::Kind::replace);
  EXPECT_FALSE(whole.sync);
  const auto event = std::get<TraceEffect>(effect_in(R"({"event":"led","fields":{"term":4}})"));
  EXPECT_EQ(event.event, "led");
  EXPECT_EQ(event.fields, Value::map({{"term", 4}}));
  EXPECT_EQ(std::get<StepDone>(parse_program_line(R"({"done":12})", "n1")).step, 12u);
}

TEST(SteppedProtocol, a_program_says_by_init_ok_whether_it_can_be_stepped) {
  const auto introduction = [](const std::string& fields) {
    const std::string body = R"({"type":"init_ok","in_reply_to":1)" + fields + "}";
    return std::get<InitResponse>(
        parse_program_line(R"({"src":"n1","dest":"faultrig","body":)" + body + "}", "n1"));
  };
  EXPECT_TRUE(introduction(R"(,"stepped":true)").is_stepped);
  EXPECT_FALSE(introduction("").is_stepped);
  EXPECT_FALSE(introduction(R"(,"stepped":1)").is_stepped);
}

TEST(SteppedProtocol, what_is_no_effect_is_named) {
  const std::vector<std::pair<std::string, std::string>> strays = {
      {"hello", "one JSON object per line"},
      {"", "one JSON object per line"},
      {"[1]", "one JSON object per line"},
      {"{}", "expected one of the fields body"},
      {R"({"done":"x"})", "`done` is not an integer"},
      {R"({"dest":"n2","body":7})", "the body of a message must be an object"},
      {R"({"dest":7,"body":{}})", "`dest` is not a string"},
      {R"({"dest":"faultrig","body":{"type":"ready"}})", "must have the type init_ok"},
      {R"({"dest":"faultrig","body":{"type":"init_ok","in_reply_to":9}})",
       "in_reply_to is not the msg_id"},
      {R"({"timer":-1,"after":1})", "`timer` is not an integer"},
      {R"({"timer":4000000000,"after":1})", "`timer` is not an integer"},
      {R"({"timer":1})", "`after` is not an integer"},
      {R"({"append":"log","id":1})", "`text` is not a string"},
      {R"({"event":"a","fields":[]})", "`fields` of an event must be an object"},
  };
  for (const auto& [line, words] : strays) {
    EXPECT_NE(breach_of(line).find(words), std::string::npos) << line << ": " << breach_of(line);
  }
}

}  // namespace
}  // namespace faultrig::live
