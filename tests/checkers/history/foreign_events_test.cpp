// What all histories of other tools have in common: names, indices, times, keys and words.
#include "checkers/history/foreign_events.hpp"

#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

using Texts = std::vector<std::string>;

Texts told(const AnyHistory& read) {
  Texts lines;
  for (const Operation& operation : read.history.operations()) lines.push_back(describe(operation));
  return lines;
}

Texts names(const AnyHistory& read) {
  Texts all;
  for (const Operation& operation : read.history.operations()) {
    all.push_back(process_name(operation));
  }
  return all;
}

Texts told(std::string_view text, Keyed keyed = Keyed::find_out) {
  return told(read_any_history(text, "h", std::nullopt, keyed));
}

std::string refused(std::string_view text, Keyed keyed = Keyed::find_out) {
  try {
    read_any_history(text, "h", std::nullopt, keyed);
  } catch (const HistoryError& error) {
    return error.what();
  }
  return "";
}

TEST(ForeignProcesses, whoever_invokes_is_a_process) {
  const AnyHistory read = read_any_history(
      "{:process :client-1 :type :invoke :f :write :value 1}\n"
      "{:process :nemesis :type :info :f :start :value :majority}\n"
      "{:process :monitor :type :info :f :load :value 7}\n"
      "{:process \"7\" :type :invoke :f :write :value 2}\n"
      "{:process :client-1 :type :info :f :write :value 1}\n"
      "{:process :client-1 :type :invoke :f :read :value nil}\n"
      "{:process 7 :type :ok :f :write :value 2}\n"
      "{:process :client-1 :type :ok :f :read :value 2}\n",
      "h");
  EXPECT_EQ(told(read), (Texts{"write 1 (unknown)", "write 2", "read -> 2"}));
  EXPECT_EQ(names(read), (Texts{"client-1", "7", "client-1"}));
  EXPECT_NE(read.history.operations()[0].process, read.history.operations()[2].process);
  ASSERT_EQ(read.nemesis.size(), 2U);
  EXPECT_EQ(read.nemesis[0].f, "start");
  EXPECT_EQ(read.nemesis[0].value, Value::keyword("majority"));
  EXPECT_EQ(read.nemesis[0].line, 2);
  EXPECT_EQ(read.nemesis[1].process, "monitor");
}

TEST(ForeignProcesses, errors_call_a_process_by_its_name) {
  EXPECT_NE(refused("{\"process\":\"ann\",\"type\":\"invoke\",\"f\":\"read\"}\n"
                    "{\"process\":\"ann\",\"type\":\"invoke\",\"f\":\"read\"}\n")
                .find("h:2: process ann invoked read while"),
            std::string::npos);
}

TEST(ForeignPlaces, are_indices_where_the_file_has_them_else_lines) {
  const AnyHistory indexed = read_any_history(
      "{:index 0 :process :nemesis :type :info :f :start :time 5}\n"
      "{:index 4 :process 0 :type :invoke :f :read :time 6}\n"
      "{:index 9 :process 0 :type :ok :f :read :value 1 :time 7}\n",
      "h");
  const Operation& read = indexed.history.operations()[0];
  EXPECT_EQ(invocation_place(read), "event 4");
  EXPECT_EQ(completion_place(read), "event 9");
  EXPECT_TRUE(has_times(read));
  EXPECT_EQ(read.invoke_time, Time(6));
  // They keep their names when others are left out.
  const History part = history_of(indexed.history.operations());
  EXPECT_EQ(completion_place(part.operations()[0]), "event 9");

  const AnyHistory plain = read_any_history(
      "; nothing\n{:process 0 :type :invoke :f :read}\n\n{:process 0 :type :ok :f :read}", "h");
  const Operation& other = plain.history.operations()[0];
  EXPECT_EQ(invocation_place(other), "line 2");
  EXPECT_EQ(completion_place(other), "line 4");
  EXPECT_FALSE(has_times(other));
}

TEST(ForeignPlaces, an_index_may_count_for_each_process) {
  const std::string text =
      "{:index 0 :process 0 :type :invoke :f :read}\n{:index 0 :process 1 :type :invoke :f :read}\n"
      "{:index 1 :process 1 :type :ok :f :read}\n{:index 1 :process 0 :type :ok :f :read}\n";
  const AnyHistory read = read_any_history(text, "h");
  ASSERT_EQ(read.history.operations().size(), 2U);
  EXPECT_EQ(completion_place(read.history.operations()[0]), "line 4");
  // An index of the whole file that is out of order says that the lines are.
  const AnyHistory jumbled = read_any_history(
      "{:index 0 :process 0 :type :invoke :f :read}\n{:index 2 :process 1 :type :invoke :f :read}\n"
      "{:index 1 :process 0 :type :ok :f :read}\n",
      "h");
  EXPECT_EQ(jumbled.history.operations()[0].completed_at, 1);
  ASSERT_EQ(jumbled.warnings.size(), 1U);
  EXPECT_NE(jumbled.warnings[0].find("h:3: index 1 after index 2"), std::string::npos);
}

TEST(ForeignPlaces, a_clock_that_counts_from_1970_starts_with_the_history) {
  const AnyHistory read = read_any_history(
      "{:process 0 :type :invoke :f :read :time 1700000000000000000}\n"
      "{:process 0 :type :ok :f :read :time 1700000000000000005}\n",
      "h");
  EXPECT_EQ(read.history.operations()[0].invoke_time, Time(0));
  EXPECT_EQ(read.history.operations()[0].complete_time, Time(5));
}

TEST(ForeignKeys, are_found_in_invocations_alone) {
  const std::string writes =
      "{:process 0 :type :invoke :f :write :value [1 5]}\n{:process 0 :type :info :f :write :value "
      ":timed-out}\n";
  EXPECT_EQ(told(writes), Texts{"write [1,5] (unknown)"}) << "it may be a value like any other";
  EXPECT_EQ(told(writes + "{:process 1 :type :invoke :f :read :value [1 nil]}\n"
                          "{:process 1 :type :ok :f :read :value [1 5]}\n"),
            (Texts{"[1] write 5 (unknown)", "[1] read -> 5"}));
  EXPECT_EQ(told(writes + "{:process 1 :type :invoke :f :cas :value [1 [5 6]]}"),
            (Texts{"[1] write 5 (unknown)", "[1] cas 5 -> 6 (unknown)"}));
  EXPECT_EQ(told("{:process 1 :type :invoke :f :cas :value [\"k\" 5 6]}\n"
                 "{:process 1 :type :ok :f :cas :value [\"k\" 5 6]}"),
            Texts{"[\"k\"] cas 5 -> 6"});
  EXPECT_EQ(told("{:process 1 :type :invoke :f :read :value [0 nil]}\n"
                 "{:process 1 :type :ok :f :read :value [0 1 2]}"),
            Texts{"read [0,null] -> [0,1,2]"})
      << "no answer has a key";
  // What a register returned is no key.
  EXPECT_EQ(told("{:process 1 :type :invoke :f :read :value nil}\n"
                 "{:process 1 :type :ok :f :read :value [\"id\" 3]}"),
            Texts{"read -> [\"id\",3]"});
  EXPECT_EQ(told("{:process 1 :type :invoke :f :txn :value [[:r 1 nil] [:r 2 nil]]}"),
            Texts{"txn [[\"r\",1,null],[\"r\",2,null]] (unknown)"});
}

TEST(ForeignKeys, what_names_no_key_belongs_to_all) {
  const AnyHistory read = read_any_history(
      "{:process 0 :type :invoke :f :read :value [1 nil]}\n"
      "{:process 1 :type :invoke :f :clear :value nil}\n"
      "{:process 0 :type :ok :f :read :value [1 7]}\n"
      "{:process 0 :type :invoke :f :read :value [2 nil]}\n"
      "{:process 1 :type :ok :f :clear :value nil}\n",
      "h");
  EXPECT_EQ(told(read), (Texts{"[1] read -> 7", "[1] clear", "[2] clear", "[2] read (unknown)"}));
  EXPECT_EQ(names(read), (Texts{"0", "1", "1", "0"}));
  EXPECT_EQ(completion_place(read.history.operations()[2]), "line 5");
}

TEST(ForeignKeys, a_history_that_looks_keyed_in_parts_names_the_flag) {
  const AnyHistory read = read_any_history(
      "{:process 0 :type :invoke :f :get :value [1 nil]}\n"
      "{:process 1 :type :invoke :f :put :value 5}\n",
      "h");
  EXPECT_FALSE(read.history.operations()[0].key);
  ASSERT_EQ(read.warnings.size(), 1U);
  EXPECT_NE(read.warnings[0].find("h:2: `put 5` names no key"), std::string::npos);
  EXPECT_NE(read.warnings[0].find("--keyed yes"), std::string::npos);
}

TEST(ForeignWords, a_lock_may_say_no) {
  const std::string text =
      "{:process 0 :type :invoke :f :try_lock}\n{:process 0 :type :ok :f :try_lock :value true}\n"
      "{:process 1 :type :invoke :f :tryLock}\n{:process 1 :type :ok :f :tryLock :value false}\n"
      "{:process 2 :type :invoke :f :acquire}\n{:process 2 :type :ok :f :acquire :value false}\n";
  EXPECT_EQ(told(text), (Texts{"lock -> true", "lock (failed)", "acquire (failed)"}));
}

TEST(ForeignWords, a_completion_tells_what_was_written_where_no_invocation_does) {
  const std::string silent =
      "{:process 0 :type :invoke :f :write}\n{:process 0 :type :ok :f :write :value 3}\n";
  EXPECT_EQ(told(silent), Texts{"write 3"});
  EXPECT_EQ(told(silent + "{:process 1 :type :invoke :f :write}\n"
                          "{:process 1 :type :info :f :write :value 4}"),
            (Texts{"write 3", "write 4 (unknown)"}));
  EXPECT_EQ(told(silent + "{:process 1 :type :invoke :f :write :value 4}"),
            (Texts{"write nil -> 3", "write 4 (unknown)"}));
  EXPECT_NE(refused(silent + "{:process 1 :type :invoke :f :write}\n").find("h:3: this write may"),
            std::string::npos);
}

TEST(ForeignWords, clients_operations_and_transactions_under_other_names) {
  EXPECT_EQ(told(R"([{"type":"invoke","op":"write","value":1,"client":3}])"),
            Texts{"write 1 (unknown)"});
  EXPECT_EQ(told("{:type :invoke :process 0 :value [[:append 1 2]]}\n"
                 "{:type :ok :process 0 :value [[:append 1 2]]}"),
            Texts{"txn [[\"append\",1,2]]"});
  EXPECT_NE(refused("{:type :invoke :process 0 :value 3}").find("has no f"), std::string::npos);
}

TEST(ForeignJsonLines, are_told_from_ours) {
  const std::string foreign =
      R"({"type":"invoke","f":"write","value":1,"process":0,"time":100,"index":0})"
      "\n"
      R"({"type":"info","f":"start","value":null,"process":"nemesis","time":150,"index":1})"
      "\n"
      R"({"type":"ok","f":"write","value":1,"process":0,"time":140,"index":2})"
      "\n";
  const AnyHistory read = read_any_history(foreign, "h");
  EXPECT_EQ(told(read), Texts{"write 1"});
  EXPECT_EQ(read.nemesis.size(), 1U);
  // A missing line stays an error in our own format.
  const std::string ours =
      "{\"index\":0,\"time\":1,\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}\n"
      "{\"index\":2,\"time\":3,\"type\":\"ok\",\"process\":0,\"f\":\"read\"}\n";
  EXPECT_NE(refused(ours).find("h:2: found index 2 where 1 was expected"), std::string::npos);
  // Its processes have numbers.
  const std::string named =
      "{\"index\":0,\"time\":1,\"type\":\"invoke\",\"process\":\"a\",\"f\":\"read\"}\n"
      "{\"index\":1,\"time\":3,\"type\":\"ok\",\"process\":\"a\",\"f\":\"read\"}\n";
  EXPECT_EQ(read_any_history(named, "h").history.operations().size(), 1U);
}

TEST(ForeignJson, names_the_line_on_which_an_event_begins) {
  const AnyHistory read = read_any_history(
      "[\n {\n  \"type\": \"invoke\",\n  \"f\": \"read\",\n  \"process\": 0\n },\n"
      " {\"type\": \"ok\", \"f\": \"read\", \"process\": 0}\n]",
      "h");
  EXPECT_EQ(invocation_place(read.history.operations()[0]), "line 2");
  EXPECT_EQ(completion_place(read.history.operations()[0]), "line 7");
  EXPECT_NE(refused("[{\"type\": \"invoke\",\n\"f\": read}]").find("h:2:"), std::string::npos);
}

}  // namespace
}  // namespace faultrig
