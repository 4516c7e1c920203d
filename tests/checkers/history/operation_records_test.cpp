// One record an operation, with the times of call and return; and several files of one history.
#include "checkers/history/imports/operation_records.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/imports/merged_history.hpp"

namespace faultrig {
namespace {

using Tales = std::vector<std::string>;

Tales tales_of(const AnyHistory& read) {
  Tales lines;
  for (const Operation& operation : read.history.operations()) lines.push_back(describe(operation));
  return lines;
}

TEST(OperationRecords, are_put_in_order_by_their_times) {
  const AnyHistory read =
      read_any_history(R"({"ClientId":4,"Input":{"Op":"get","Key":"a","Value":""},"Call":300,)"
                       R"("Output":{"Value":"x"},"Return":400})"
                       "\n"
                       R"({"ClientId":3,"Input":{"Op":"put","Key":"a","Value":"x"},"Call":100,)"
                       R"("Output":{"Value":""},"Return":300})",
                       "h");
  EXPECT_EQ(tales_of(read), (Tales{"[\"a\"] put \"x\"", "[\"a\"] get -> \"x\""}));
  EXPECT_EQ(read.model, "kv-map");
  const auto operations = read.history.operations();
  EXPECT_EQ(invocation_place(operations[0]), "line 2");
  EXPECT_EQ(process_name(operations[0]), "3");
  EXPECT_GT(operations[0].completed_at, operations[1].invoked_at) << "at one instant they overlap";
}

TEST(OperationRecords, other_spellings_and_outcomes) {
  const AnyHistory read = read_any_history(
      R"([{"client":"a","op":"write","value":1,"start":1,"end":5},
          {"client":"a","op":"read","result":1,"start":2,"end":3},
          {"client":"b","op":"write","value":2,"start":4,"end":null},
          {"client":"b","op":"write","value":3,"start":6,"end":7,"error":"timeout"},
          {"client":"c","op":"cas","from":1,"to":2,"start":8,"end":9}])",
      "h");
  EXPECT_EQ(tales_of(read), (Tales{"write 1", "read -> 1", "write 2 (unknown)", "write 3 (unknown)",
                                   "cas 1 -> 2"}));
  const auto operations = read.history.operations();
  EXPECT_NE(operations[0].process, operations[1].process) << "both are under way";
  EXPECT_EQ(process_name(operations[1]), "a");
  // Porcupine's own example, which counts its operations.
  EXPECT_EQ(
      tales_of(read_any_history(R"({"ClientId":0,"Input":{"op":2,"key":"k","value":"y"},"Call":1,)"
                                R"("Output":{},"Return":2})",
                                "h")),
      Tales{"[\"k\"] append \"y\""});
}

std::string etcd_line(int client, std::string_view input, std::string_view output, int call) {
  return fmt::format(R"({{"ClientId":{},"Input":{},"Call":{},"Output":{},"Return":{}}})"
                     "\n",
                     client, input, call, output, call + 5);
}

constexpr const char* put_both =
    R"({"Type":"txn","Range":null,"Txn":{"Conditions":null,"OperationsOnSuccess":[)"
    R"({"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1","Hash":0},"LeaseID":0}},)"
    R"({"Type":"put-operation","Put":{"Key":"b","Value":{"Value":"1","Hash":0},"LeaseID":9}},)"
    R"({"Type":"range-operation","Range":{"Start":"c","End":"","Limit":0}}],)"
    R"("OperationsOnFailure":null}})";
constexpr const char* read_a =
    R"({"Type":"range","Range":{"Start":"a","End":"","Limit":0,"Revision":0},"Txn":null})";

TEST(OperationRecords, requests_of_etcds_robustness_tests_are_split_for_a_named_model) {
  const AnyHistory read = read_any_history(
      etcd_line(0, put_both,
                R"({"Txn":{"Failure":false,"Results":[{},{},{"KVs":[],"Count":0}]},"Error":""})",
                10) +
          etcd_line(1, read_a,
                    R"({"Range":{"KVs":[{"Key":"a","Value":{"Value":"1","Hash":0}}]},"Error":""})",
                    20) +
          etcd_line(1, put_both, R"({"Txn":null,"Error":"timed out"})", 30),
      "h", ReadOptions{.model = "kv-map"});
  EXPECT_EQ(tales_of(read), (Tales{"[\"a\"] put \"1\"", "[\"c\"] get -> nil",
                                   "[\"a\"] get -> \"1\"", "[\"a\"] put \"1\" (unknown)"}));
  EXPECT_EQ(read.warnings.size(), 1U) << "the key with a lease is left out, and that is said";
  EXPECT_EQ(read.skipped.doubts(false).size(), 1U);
}

AnyHistory part_of(std::string_view process, int start) {
  return read_any_history(
      fmt::format("{{:process {0} :type :invoke :f :write :value {1} :time {1}}}\n"
                  "{{:process {0} :type :ok :f :write :value {1} :time {2}}}\n",
                  process, start, start + 10),
      "part");
}

TEST(MergedHistory, puts_files_together_by_time) {
  const AnyHistory merged = merged_history(
      {{"run/client-1/ops.edn", part_of("0", 100)}, {"run/client-12/ops.edn", part_of("0", 50)}},
      "run");
  EXPECT_EQ(tales_of(merged), (Tales{"write 50", "write 100"}));
  EXPECT_EQ(process_name(merged.history.operations()[0]), "0 of client-12");
  EXPECT_EQ(invocation_place(merged.history.operations()[1]), "line 1");
  EXPECT_THROW(merged_history({{"a", read_any_history("{:type :invoke :f :read}", "a")}}, "a"),
               HistoryError);
}

}  // namespace
}  // namespace faultrig
