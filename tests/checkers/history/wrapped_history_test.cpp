// Every format in every wrapping: what stands around a history changes nothing of it.
#include "checkers/history/pasted/wrapped_history.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <map>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

using Told = std::vector<std::string>;

Told told_by(const AnyHistory& read) {
  Told lines;
  for (const Operation& operation : read.history.operations()) {
    lines.push_back(process_name(operation) + " " + describe(operation));
  }
  return lines;
}

// All operations, or why there are none.
Told told_in(std::string_view text) {
  try {
    return told_by(read_any_history(text, "h"));
  } catch (const HistoryError& error) {
    return {error.what()};
  }
}

const std::map<std::string, std::string>& histories() {
  static const std::map<std::string, std::string> all = {
      {"edn lines",
       "{:index 0, :time 10, :process 0, :type :invoke, :f :write, :value 1}\n"
       "{:index 1, :time 20, :process 0, :type :ok, :f :write, :value 1}\n"
       "{:index 2, :time 30, :process 1, :type :invoke, :f :read, :value nil}\n"
       "{:index 3, :time 40, :process 1, :type :ok, :f :read, :value 1}\n"},
      {"edn vector",
       "[{:process 0 :type :invoke :f :write :value 1}\n"
       " {:process 0 :type :ok :f :write :value 1}\n"
       " #jepsen.history.Op{:process 1 :type :invoke :f :read :value nil}\n"
       " {:process 1 :type :ok :f :read :value 1}]\n"},
      {"edn printed over lines",
       "[{:process 0,\n  :type :invoke,\n  :f :write,\n  :value 1}\n"
       " {:process 0,\n  :type :ok,\n  :f :write,\n  :value 1}\n"
       " {:process 1, :type :invoke, :f :read,\n  :value nil}\n"
       " {:process 1, :type :ok, :f :read, :value\n 1}]\n"},
      {"json lines",
       "{\"index\":0,\"time\":10,\"type\":\"invoke\",\"process\":0,\"f\":\"write\",\"value\":1}\n"
       "{\"index\":1,\"time\":20,\"type\":\"ok\",\"process\":0,\"f\":\"write\",\"value\":1}\n"
       "{\"index\":2,\"time\":30,\"type\":\"invoke\",\"process\":1,\"f\":\"read\"}\n"
       "{\"index\":3,\"time\":40,\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":1}\n"},
      {"json printed over lines",
       "[\n  {\n    \"process\": 0,\n    \"type\": \"invoke\",\n    \"f\": \"write\",\n"
       "    \"value\": 1\n  },\n"
       "  {\n    \"process\": 0,\n    \"type\": \"ok\",\n    \"f\": \"write\",\n"
       "    \"value\": 1\n  },\n"
       "  {\n    \"process\": 1,\n    \"type\": \"invoke\",\n    \"f\": \"read\"\n  },\n"
       "  {\n    \"process\": 1,\n    \"type\": \"ok\",\n    \"f\": \"read\",\n"
       "    \"value\": 1\n  }\n]\n"},
      {"records",
       "{\"client\":0,\"op\":\"write\",\"value\":1,\"start\":10,\"end\":20}\n"
       "{\"client\":1,\"op\":\"read\",\"result\":1,\"start\":30,\"end\":40}\n"},
      {"history.txt",
       "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n"},
      {"console",
       "INFO [2021-04-13 23:32:29,000] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t1\n"
       "INFO [2021-04-13 23:32:29,001] jepsen worker 0 - jepsen.util 0\t:ok\t:write\t1\n"
       "INFO [2021-04-13 23:32:29,002] jepsen worker 1 - jepsen.util 1\t:invoke\t:read\tnil\n"
       "INFO [2021-04-13 23:32:29,003] jepsen worker 1 - jepsen.util 1\t:ok\t:read\t1\n"},
      {"console of 2014",
       "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n"
       "INFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\t1\n"},
      {"limo",
       "# @object atomic-register\n[0] call write(1)\n[0] return\n[1] call read\n[1] return 1\n"},
      {"drawing",
       "check linearizable model=register\np0 |--write 1--|\np1                 |--read 1--|\n"},
      {"python",
       "[{'process': 0, 'type': 'invoke', 'f': 'write', 'value': 1},\n"
       " {'process': 0, 'type': 'ok', 'f': 'write', 'value': 1},\n"
       " {'process': 1, 'type': 'invoke', 'f': 'read', 'value': None},\n"
       " {'process': 1, 'type': 'ok', 'f': 'read', 'value': 1}]\n"},
      {"csv",
       "process,type,f,value\n0,invoke,write,1\n0,ok,write,1\n1,invoke,read,\n1,ok,read,1\n"},
  };
  return all;
}

const std::map<std::string, std::string>& sessions() {
  static const std::map<std::string, std::string> all = {
      {"numbered", "w(1,5,0,0)\nr(1,5,1,1)\n"},
      {"ruled", "w 1 5\n===\nr 1 5\n"},
      {"bracketed", "[1:=5]\n---\n[1==5]\n"},
      {"json",
       "[[{\"events\": [{\"Write\": {\"variable\": 1, \"version\": 5}}],\n \"committed\": true}],\n"
       "[{\"events\": [{\"Read\": {\"variable\": 1, \"version\": 5}}], \"committed\": true}]]\n"},
  };
  return all;
}

std::string line_by_line(const std::string& text,
                         const std::function<std::string(int number, const std::string&)>& change) {
  std::string result;
  int number = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = text.find('\n', at);
    result += change(++number, text.substr(at, end - at)) + '\n';
    at = end + 1;
  }
  return result;
}

std::string before_each(const std::string& text, const std::string& prefix) {
  return line_by_line(text, [&](int, const std::string& line) { return prefix + line; });
}

std::string in_columns(int number, int width) {
  const std::string digits = std::to_string(number);
  return std::string(static_cast<std::size_t>(width) - digits.size(), ' ') + digits;
}

std::string replaced(std::string text, std::string_view what, std::string_view by) {
  for (std::size_t at = 0; (at = text.find(what, at)) != text.npos; at += by.size()) {
    text.replace(at, what.size(), by);
  }
  return text;
}

using Wrapping = std::function<std::string(const std::string&)>;

const std::map<std::string, Wrapping>& wrappings() {
  static const std::map<std::string, Wrapping> all = {
      {"fence", [](const auto& text) { return "```clj\n" + text + "```\n"; }},
      {"tildes",
       [](const auto& text) { return "Seen twice {today}:\n\n~~~~\n" + text + "~~~~\n"; }},
      {"indented fence",
       [](const auto& text) {
         return "1. Run it\n\n" + before_each("```json\n" + text + "```\n", "   ") +
                "\nIt's wrong.\n";
       }},
      {"title and end",
       [](const auto& text) {
         return "The third run, without faults:\n\n" + text + "\nWhy is {that} read stale?\n";
       }},
      {"mail",
       [](const auto& text) {
         return "On Monday Kim wrote:\n" + before_each("It said:\n\n" + text, "> ") +
                "\nThat's right.\n";
       }},
      {"quoted twice", [](const auto& text) { return before_each(text, "> > "); }},
      {"docker compose",
       [](const auto& text) {
         return "db-1      | ready {port 80}\n" + before_each(text, "tester-1  | ") +
                "db-1      | bye\n";
       }},
      {"kubectl", [](const auto& text) { return before_each(text, "[pod/tester-0/tester] "); }},
      {"docker logs -t",
       [](const auto& text) { return before_each(text, "2024-05-01T10:00:00.123456789Z "); }},
      {"journalctl",
       [](const auto& text) { return before_each(text, "May  1 10:00:00 host tester[123]: "); }},
      {"logger",
       [](const auto& text) {
         return before_each(text, "2024-05-01 10:00:00,123 INFO org.example.Tester - ");
       }},
      {"cat -n",
       [](const auto& text) {
         return line_by_line(text, [](int number, const std::string& line) {
           return in_columns(number, 6) + "\t" + line;
         });
       }},
      {"grep -n",
       [](const auto& text) {
         return line_by_line(text, [](int number, const std::string& line) {
           return std::to_string(number + 7) + ":" + line;
         });
       }},
      {"grep -n of several files",
       [](const auto& text) {
         return line_by_line(text, [](int number, const std::string& line) {
           return "logs/run.log:" + std::to_string(number) + ":" + line;
         });
       }},
      {"colours",
       [](const auto& text) {
         return before_each(replaced(text, "\n", "\x1B[0m\n"), "\x1B[1;32m");
       }},
      {"web page", [](const auto& text) { return replaced(text, " ", "\xC2\xA0"); }},
      {"invisible marks", [](const auto& text) { return before_each(text, "\xE2\x80\x8B"); }},
      {"Windows", [](const auto& text) { return replaced(text, "\n", "\r\n"); }},
  };
  return all;
}

TEST(WrappedHistory, every_format_in_every_wrapping) {
  const Told expected = {"0 write 1", "1 read -> 1"};
  for (const auto& [format, text] : histories()) {
    EXPECT_EQ(told_in(text), expected) << format;
    for (const auto& [wrapping, wrap] : wrappings()) {
      EXPECT_EQ(told_in(wrap(text)), expected) << format << " in " << wrapping << "\n"
                                               << wrap(text);
    }
  }
}

TEST(WrappedHistory, sessions_in_every_wrapping) {
  for (const auto& [format, text] : sessions()) {
    const Told expected = told_in(text);
    ASSERT_EQ(expected.size(), 2U) << format << expected.front();
    for (const auto& [wrapping, wrap] : wrappings()) {
      EXPECT_EQ(told_in(wrap(text)), expected) << format << " in " << wrapping << "\n"
                                               << wrap(text);
    }
  }
}

}  // namespace
}  // namespace faultrig
