#include "reports/story/operation_text.hpp"

#include <gtest/gtest.h>

#include "reports/story/unanswered.hpp"
#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

// A write and a read of a file that counts lines, gives no times and calls its clients by name.
std::vector<Operation> without_times() {
  Origin origin;
  origin.counts = Origin::Counts::lines;
  origin.has_times = false;
  origin.process_names = {{4, "worker-a"}};
  std::vector<Operation> operations = {make_operation(4, "write", 1, 1, Outcome::ok, 1, 2, ""),
                                       make_operation(5, "read", {}, {}, Outcome::ok, 3, 4, "")};
  number_events(operations);
  for (Operation& operation : operations) {
    operation.origin = std::make_shared<const Origin>(origin);
    operation.invoked_in_file = 10 + operation.invoked_at;
    operation.completed_in_file = 10 + operation.completed_at;
  }
  return operations;
}

TEST(OperationWords, NoTimesAreInventedAndPlacesAreThoseOfTheFile) {
  const std::vector<Operation> operations = without_times();
  EXPECT_EQ(format_operations_table(operations),
            "   lines   process  operation\n"
            "  10, 11  worker-a  write 1\n"
            "  12, 13         5  read -> nil\n");
  EXPECT_EQ(outcome_sentence(operations[0]).text,
            "Write 1 was acknowledged (process worker-a, line 11).");
  EXPECT_EQ(describe_invocation(operations[1], "invoked a read"),
            "process 5 invoked a read (line 12)");
  EXPECT_EQ(describe_gap(operations[0], operations[1]), "after that");
}

TEST(OperationWords, DrawingsNumberNamedProcessesAnew) {
  EXPECT_TEXT(draw_test_case("check linearizable model=register", without_times()));
}

// A long answer must not make a page that is many times as long.
TEST(OperationWords, LongValuesAreCutAndTheirPlaceIsNamed) {
  std::vector<Operation> operations = without_times();
  operations[0].input = Value(std::string(8'000'000, 'x'));
  operations[0].output = Value();
  const std::string table = format_operations_table(operations);
  EXPECT_LT(table.size(), 600u);
  EXPECT_NE(table.find("has them in full at these lines"), std::string::npos) << table;
  EXPECT_EQ(draw_test_case("check", operations), "");
}

TEST(NothingSucceeded, SaysWhatTheRequestsMet) {
  std::vector<Operation> operations;
  for (int i = 0; i < 250; ++i) {
    operations.push_back(make_operation(i, "cas", 1, {}, Outcome::info, i, i + 1, "n1"));
    operations.back().error = "timed-out: no answer within 1000 ms";
  }
  EXPECT_EQ(describe_total_failure(operations),
            "No request was answered: 250 timed out; check the client, its protocol and the port "
            "with faultrig try, or raise --timeout if the system is slow");
  operations[0].error = "not-sent: connection refused";
  EXPECT_TEXT(describe_total_failure(operations));
  operations[0].error = "temporarily-unavailable: no leader";
  EXPECT_TEXT(describe_total_failure(operations), 2);
  operations[0].outcome = Outcome::ok;
  EXPECT_EQ(describe_total_failure(operations), "");
}

}  // namespace
}  // namespace faultrig
