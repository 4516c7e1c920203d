// What surrounds histories beyond prefixes and fences: source code, loggers that quote, Elle's
// text, other histories. And what is refused there, by its line or its name.
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

using Told = std::vector<std::string>;

// Operations of each history, behind its name.
Told all_told(std::string_view text) {
  Told lines;
  try {
    for (const AnyHistory& read : read_any_histories(text, "h", {})) {
      if (!read.part.empty()) lines.push_back(read.part);
      for (const Operation& operation : read.history.operations()) {
        lines.push_back(process_name(operation) + " " + describe(operation));
      }
    }
  } catch (const HistoryError& error) {
    return {error.what()};
  }
  return lines;
}

std::string refusal_for(std::string_view text) {
  const Told told = all_told(text);
  return told.size() == 1 ? told.front() : "it was read";
}

const std::string edn_events =
    "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n"
    "{:process 1 :type :invoke :f :read :value nil}\n{:process 1 :type :ok :f :read :value 1}\n";
const std::string json_events =
    "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}\n"
    "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":1}\n"
    "{\"process\":1,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n"
    "{\"process\":1,\"type\":\"ok\",\"f\":\"read\",\"value\":1}\n";
const std::string line_events =
    "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n";
const Told usual = {"0 write 1", "1 read -> 1"};

std::string with(std::string text, std::string_view what, std::string_view by) {
  for (std::size_t at = 0; (at = text.find(what, at)) != text.npos; at += by.size()) {
    text.replace(at, what.size(), by);
  }
  return text;
}

TEST(WrappedKinds, source_code) {
  EXPECT_EQ(all_told("(def h\n  [" + edn_events + "])"), usual);
  EXPECT_EQ(all_told("'(" + edn_events + ")"), usual);
  EXPECT_EQ(all_told("(let [h [" + edn_events + "]]\n  (check h))"), usual);
  EXPECT_EQ(all_told("const history = [\n" + with(json_events, "\n", ",\n") + "];\n"), usual);
  EXPECT_EQ(all_told(with(json_events, "}\n", "},\n")), usual) << "commas at the ends of lines";
  EXPECT_EQ(all_told("export const h = [\n  {process: 0, type: 'invoke', f: 'write', value: 1,},\n"
                     "  {process: 0, type: 'ok', f: 'write', value: 1}, // done\n];\n"),
            Told{"0 write 1"});
  EXPECT_EQ(all_told("ops = [\n    {'process': 0, 'type': 'invoke', 'f': 'txn',\n"
                     "     'value': [('append', 1, 2), ('r', 1, None)]},\n"
                     "    {'process': 0, 'type': 'ok', 'f': 'txn',\n"
                     "     'value': [('append', 1, 2), ('r', 1, [2])]},\n]\n"),
            Told{R"(0 txn [["append",1,2],["r",1,null]] -> [["append",1,2],["r",1,[2]]])"});
  EXPECT_EQ(all_told("# run 7\n{\"history\": [" + with(json_events, "}\n", "},\n") + "]}\n"),
            usual);
}

TEST(WrappedKinds, loggers_that_quote_and_pages_that_beautify) {
  const std::string quoted = with(json_events, "\"", "\\\"");
  EXPECT_EQ(all_told("time=\"10:00\" level=info msg=\"" +
                     with(quoted, "}\n{", "}\"\ntime=\"10:01\" level=info msg=\"{") + "\""),
            usual);
  EXPECT_EQ(all_told("{\"log\":\"" +
                     with(quoted, "}\n{",
                          "}\\n\",\"stream\":\"stdout\"}\n"
                          "{\"log\":\"{") +
                     "\",\"stream\":\"stdout\"}"),
            usual);
  EXPECT_EQ(all_told(with(json_events, "\"", "\xE2\x80\x9D")), usual);
  EXPECT_EQ(all_told(with(with(json_events, "\"", "&quot;"), "\n", "&nbsp;\n")), usual);
  // A page made the blanks, so those within texts are its own, too.
  const std::string value = with(edn_events, "value 1", "value \"a b\"");
  EXPECT_EQ(all_told(with(value, " ", "\xC2\xA0")), (Told{"0 write \"a b\"", "1 read -> \"a b\""}));
  EXPECT_EQ(all_told(with(value, "a b",
                          "a\xC2\xA0"
                          "b")),
            (Told{"0 write \"a\xC2\xA0"
                  "b\"",
                  "1 read -> \"a\xC2\xA0"
                  "b\""}))
      << "a value keeps what the client wrote";
  EXPECT_EQ(all_told(with(edn_events, "value 1",
                          "value \xE2\x88\x92"
                          "1")),
            (Told{"0 write -1", "1 read -> -1"}));
}

TEST(WrappedKinds, markdown_without_lines_of_its_own) {
  EXPECT_EQ(all_told("```" + line_events.substr(0, line_events.size() - 1) + "```\n"), usual);
  EXPECT_EQ(all_told("It was:\n- `" +
                     with(line_events.substr(0, line_events.size() - 1), "\n", "`\n- `") + "`\n"),
            usual);
  EXPECT_EQ(all_told("* " + with(edn_events, "\n", "\n* ")), usual);
}

TEST(WrappedKinds, elle_shows_transactions_in_any_order) {
  const std::string first =
      "  T1 = {:type :ok, :f :txn, :value [[:r 9 [1]]], :process 5, :time 900, :index 31}\n";
  const std::string explained =
      "G-single #0\nLet:\n" + first +
      "  T2 = {:type :ok, :f :txn, :value [[:append 9 1]], :process 2, :time 700, :index 27}\n\n"
      "Then:\n  - T1 < T2, because T1 observed the initial (nil) state of {8}.\n"
      "  - However, T2 < T1, because ...: a contradiction!\n\nG-single #1\nLet:\n" +
      first;
  EXPECT_EQ(all_told(explained), (Told{R"(2 txn [["append",9,1]])", R"(5 txn [["r",9,[1]]])"}));
  EXPECT_EQ(all_told(with(explained, "= {", "= #jepsen.history.Op{")), all_told(explained));
  const std::string whole =
      "{:type :ok, :f :txn, :value [[:append 9 1]], :process 2, :time 700, :index 27}\n"
      "{:type :ok, :f :txn, :value [[:r 9 [1]]], :process 5, :time 900, :index 31}\n"
      "{:type :ok, :f :txn, :value [[:r 9 [1]]], :process 6, :time 950, :index 32}\n";
  EXPECT_EQ(all_told("```\n" + whole + "```\n" + explained).size(), 3U) << "beside the history";
  const std::string why = refusal_for(with(explained, "[[:r 9 [1]]]", "[[:r 9 [1 ...]] ...]"));
  EXPECT_NE(why.find("h:3: `...` marks omitted data"), why.npos) << why;
  EXPECT_NE(why.find("history.edn"), why.npos) << why;
}

TEST(WrappedKinds, several_histories_are_told_apart_where_that_is_sure) {
  const auto twice = [](const std::string& first, const std::string& second) {
    return Told{first, "0 write 1", "1 read -> 1", second, "0 write 1", "1 read -> 1"};
  };
  std::string indexed, timed;
  for (int run = 0; run < 2; ++run) {
    indexed +=
        "{:index 0 :process 0 :type :invoke :f :write :value 1}\n"
        "{:index 1 :process 0 :type :ok :f :write :value 1}\n"
        "{:index 2 :process 1 :type :invoke :f :read}\n"
        "{:index 3 :process 1 :type :ok :f :read :value 1}\n";
  }
  timed = with(indexed, ":index", ":time");
  EXPECT_EQ(all_told(indexed), twice("from line 1", "from line 5"));
  EXPECT_EQ(all_told(timed), twice("from line 1", "from line 5"));
  EXPECT_EQ(all_told("Run 1:\n" + line_events + "\nRun 2:\n" + line_events),
            twice("Run 1, from line 2", "Run 2, from line 8"));
  EXPECT_EQ(all_told("==> a.txt <==\n" + line_events + "\n==> b.txt <==\n" + line_events),
            twice("a.txt, from line 2", "b.txt, from line 8"));
  EXPECT_EQ(all_told("=== RUN   One\n" + json_events + "=== RUN   Two\n" + json_events),
            twice("One, from line 2", "Two, from line 7"));
  const std::string begins =
      "INFO [2024-05-01 10:00:00,001] test runner - jepsen.core Running test:\n";
  const std::string logged =
      "INFO [2024-05-01 10:00:00,100] worker 0 - jepsen.util 0\t:invoke\t:write\t1\n";
  EXPECT_EQ(all_told(begins + logged + begins + logged),
            (Told{"from line 2", "0 write 1 (unknown)", "from line 4", "0 write 1 (unknown)"}));
  const std::string drawing = "check linearizable model=register\np0 |--write 1--|\n";
  EXPECT_EQ(all_told(drawing + "----\nvalid\n\n" + drawing),
            (Told{"from line 2", "0 write 1", "from line 7", "0 write 1"}));
  EXPECT_THROW(read_any_history(indexed, "h"), HistoryError);
}

TEST(WrappedKinds, one_history_in_parts_is_one_and_doubt_is_refused) {
  const std::string fence = "```\n";
  const std::string indexed_start =
      "{:index 0 :process 0 :type :invoke :f :write :value 1}\n"
      "{:index 1 :process 0 :type :ok :f :write :value 1}\n";
  const std::string indexed_end =
      "{:index 6 :process 1 :type :invoke :f :read}\n"
      "{:index 7 :process 1 :type :ok :f :read :value 1}\n";
  EXPECT_EQ(all_told(fence + indexed_start + fence + "and then\n" + fence + indexed_end + fence),
            usual);
  const auto is_doubted = [](const std::string& text) {
    return refusal_for(text).find("whether a second history begins here") != std::string::npos;
  };
  for (const std::string& events : {line_events, edn_events, json_events}) {
    std::string both;
    for (const std::string& part : {fence, events, fence, std::string("and then\n")}) both += part;
    for (const std::string& part : {fence, events, fence}) both += part;
    EXPECT_TRUE(is_doubted(both)) << events;
  }
  const std::string array = "[" + with(json_events, "}\n{", "},\n{") + "]\n";
  EXPECT_EQ(all_told(array), usual);
  EXPECT_TRUE(is_doubted(array + array));
}

TEST(WrappedKinds, an_event_is_never_dropped_as_text) {
  const auto line_of = [](const std::string& text) { return refusal_for(text).substr(0, 4); };
  const std::string title = "Seen today:\n";
  EXPECT_EQ(all_told(with(json_events, "}\n", "}\nretrying {db}\n")), usual);
  EXPECT_EQ(line_of(with(json_events, "\"read\",\"value\":null}", "\"re")), "h:3:");
  EXPECT_EQ(line_of(title + with(json_events, "\"read\",\"value\":null}", "\"re")), "h:4:");
  EXPECT_EQ(line_of(title + with(edn_events, ":read :value nil}", ":re")), "h:4:");
  EXPECT_EQ(line_of(title + with(json_events, "{\"process\":1,\"type\":\"ok\"",
                                 "\"process\":1,\"type\":\"ok\"")),
            "h:5:");
  EXPECT_EQ(line_of(title + with(edn_events, ":type :ok :f :read", ":type :okay :f :read")), "it w")
      << "an outcome in another word, which leaves the verdict open";
  EXPECT_EQ(line_of(title + with(line_events, "1\t:ok", "1\t:okay")), "h:5:");
  EXPECT_EQ(line_of(with(line_events, "0\t:ok", "0\t:okay")), "h:2:");
  EXPECT_EQ(all_told("; {:process 9 :type :invoke :f :write :value 9}\nToday:\n" + edn_events),
            usual);
}

TEST(WrappedKinds, tables_name_their_columns) {
  EXPECT_EQ(all_told("Process;Type;F;Value\n0;INVOKE;write;1\n0;OK;write;1\n"), Told{"0 write 1"});
  EXPECT_EQ(
      all_told("| client | event | op | value |\n|---|---|---|---|\n| a | invoke | cas | 1->2 |\n"
               "| a | ok | cas | 1->2 |\n\nThat's all.\n"),
      Told{"a cas 1 -> 2"});
  EXPECT_EQ(all_told("client,op,key,value,start,end\n0,write,x,\"a,b\",10,20\n"),
            Told{"0 [\"x\"] write \"a,b\""});
  const std::string header = "process,type,f,value\n";
  EXPECT_NE(refusal_for(header + "0,invoke,cas,[1, 2]\n").find("h:2: found 5 cells"),
            std::string::npos);
  EXPECT_NE(refusal_for("0,invoke,write,1\n0,ok,write,1\n").find("needs the columns"),
            std::string::npos);
  EXPECT_NE(refusal_for("type,event,f,process\ninvoke,invoke,write,0\n").find("both `type`"),
            std::string::npos);
}

TEST(WrappedKinds, an_excerpt_begins_with_an_answer) {
  EXPECT_EQ(all_told("2\t:ok\t:read\t5\n1\t:invoke\t:write\t7\n1\t:ok\t:write\t7\n"),
            (Told{"before the excerpt write 5", "2 read -> 5", "1 write 7"}));
  EXPECT_EQ(all_told("{:process 2 :type :ok :f :read :value [1 5]}\n"
                     "{:process 1 :type :invoke :f :read :value [1 nil]}\n"),
            (Told{"before the excerpt [1] write 5", "2 [1] read -> 5", "1 [1] read (unknown)"}));
  EXPECT_EQ(refusal_for(line_events + "7\t:ok\t:read\t5\n").substr(0, 4), "h:5:") << "a mistake";
}

TEST(WrappedKinds, an_excerpt_means_the_same_in_a_fence_and_with_a_model) {
  const auto edn = [](int process, const char* rest) {
    return "{:process " + std::to_string(process) + " :type " + rest + "}\n";
  };
  const std::string write = edn(1, ":invoke :f :write :value 5"),
                    wrote = edn(1, ":ok :f :write :value 5");
  const std::pair<std::string, std::string> excerpts[] = {
      {edn(0, ":ok :f :read :value 5") + write + wrote, "before the excerpt write 5"},
      {edn(0, ":ok :f :cas :value [3 4]") + write + wrote, "before the excerpt write 3"},
      {wrote + edn(0, ":ok :f :read :value 5") + edn(2, ":ok :f :read :value 3") + write,
       "before the excerpt write 3"},
      {edn(0, ":ok :f :read :value 10") + edn(1, ":invoke :f :add :value 3"), "0 read -> 10"}};
  for (const auto& [text, first] : excerpts) {
    EXPECT_EQ(all_told(text).front(), first);
    EXPECT_EQ(all_told("The end:\n```\n" + text + "```\n"), all_told(text));
    const ReadOptions with_model{.model = "cas-register"};
    EXPECT_EQ(read_any_history(text, "h", with_model).history.operations().size(),
              all_told(text).size());
  }
  const std::string either = wrote + edn(0, ":ok :f :write :value 3") +
                             edn(2, ":ok :f :read :value 3") + edn(3, ":ok :f :read :value 5") +
                             write;
  EXPECT_EQ(read_any_history(either, "h").history.other_readings().size(), 1U)
      << "it may have held 3 or 5";
}

TEST(WrappedKinds, events_that_are_commented_out_cause_a_warning) {
  const std::string write = "{:process 0 :type :invoke :f :write :value 1} ; no event\n";
  const std::string read = "{:process 1 :type :invoke :f :read}\n";
  const Told warning = {"h:2: events that are commented out were ignored"};
  const std::vector<std::string> texts = {
      write + ";" + read, write + "#_" + read, "[" + write + ";; " + read + "]",
      line_events.substr(0, line_events.find('\n')) + "\n# 1 :invoke :read nil\n"};
  for (const std::string& text : texts) {
    EXPECT_EQ(read_any_history(text, "h").warnings, warning) << text;
  }
  EXPECT_EQ(read_any_history(write + read, "h").warnings, Told{});
}

TEST(WrappedKinds, what_is_no_history_is_called_by_its_name) {
  const std::pair<std::string_view, std::string_view> others[] = {
      {"{:w {:valid? false, :anomalies {:G1c [{:type :ok, :process 0, :f :txn}]}}, :valid? false}",
       "Jepsen's result"},
      {"{\"valid?\": false}", "Jepsen's result"},
      {"<!DOCTYPE html><title>Porcupine</title>", "Porcupine visualization"},
      {"<html><body>hello</body></html>", "a web page"},
      {"package main\n\nfunc main() {\n}\n", "source code in Go"},
      {"INFO [2021-04-13 23:32:29,000] jepsen test runner - jepsen.core Running test:\n",
       "without operations"},
      {"= Invalid execution results =\n| Thread 1 | Thread 2 |\n| offer(1) | poll() |\n",
       "Lincheck"},
      {"\x89PNG\r\n\x1A\n", "a picture"},
      {"{\"validity\": \"valid\", \"headline\": \"x\"}", "a faultrig verdict"},
      {"Hello {world}, it said :ok to me.\n", "does not look like a history"},
      {"\n \n", "does not look like a history"},
  };
  for (const auto& [text, name] : others) {
    EXPECT_NE(refusal_for(text).find(name), std::string::npos) << text << "\n" << refusal_for(text);
  }
}

}  // namespace
}  // namespace faultrig
