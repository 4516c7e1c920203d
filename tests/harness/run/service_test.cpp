#include "harness/run/service.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "tests/harness/run/run_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

Operation operation_at(const std::string& f, int ms, Outcome outcome = Outcome::ok,
                       const std::string& error = "", const std::string& node = "n1") {
  Operation operation;
  operation.f = f;
  operation.outcome = outcome;
  operation.node = node;
  operation.complete_time = milliseconds(ms);
  if (!error.empty()) operation.error = error;
  return operation;
}

FaultRecord fault_from(int from_ms, std::optional<int> to_ms) {
  FaultRecord fault;
  fault.started = milliseconds(from_ms);
  if (to_ms) fault.ended = milliseconds(*to_ms);
  return fault;
}

ServiceRecord measured(const std::vector<Operation>& operations,
                       const std::vector<FaultRecord>& faults = {}) {
  return measure_service(operations, faults, milliseconds(500), milliseconds(4'700), FakeCodec());
}

TEST(Service, CountsTheSecondsInWhichAnUpdateSucceeded) {
  const ServiceRecord service = measured(
      {operation_at("write", 400), operation_at("write", 600), operation_at("write", 1'400),
       operation_at("read", 2'000), operation_at("write", 2'700, Outcome::fail, "broken: closed"),
       operation_at("write", 4'600), operation_at("write", 4'900)});
  EXPECT_EQ(service.seconds, 4u) << "what is left of the last one belongs to the one before";
  EXPECT_EQ(service.served_seconds, 2u);
  EXPECT_TRUE(has_updates(service));
  EXPECT_EQ(measured({operation_at("read", 2'000)}).served_seconds, 1u) << "there are no updates";
  EXPECT_EQ(measured({}).served_seconds, 0u);
}

TEST(Service, ACopyOfAnAcceptedRequestIsNoUpdate) {
  const std::vector<Operation> adds = {operation_at("add", 600), operation_at("add", 2'600)};
  const auto successes = [&](const char* workload) {
    return measure_service(adds, {}, milliseconds(500), milliseconds(4'700), FakeCodec(), workload)
        .kinds.at("add")
        .ok;
  };
  EXPECT_EQ(successes("exactly_once"), 1u);
  EXPECT_EQ(successes("counter"), 2u);
}

TEST(Service, TellsWhatSucceededSinceTheFirstFaultAndUnderFaults) {
  const ServiceRecord service = measured(
      {operation_at("write", 900), operation_at("write", 1'500), operation_at("write", 2'100),
       operation_at("write", 3'500), operation_at("read", 600)},
      {fault_from(1'400, 1'600), fault_from(1'000, 1'450), fault_from(3'000, std::nullopt)});
  EXPECT_EQ(service.kinds.at("write"), (OperationCounts{true, 4, 3, 2}));
  EXPECT_EQ(service.kinds.at("read"), (OperationCounts{false, 1, 0, 0}));
}

TEST(Service, ARefusalIsASignOfLifeAndNoAnswer) {
  const std::vector<Operation> operations = {
      operation_at("write", 600, Outcome::fail, "not-sent: refused", "n1"),
      operation_at("write", 600, Outcome::info, "timed-out: no answer", "n1"),
      operation_at("write", 600, Outcome::info, "cut off: interrupted", "n1"),
      operation_at("write", 600, Outcome::fail, "temporarily-unavailable: no leader", "n2"),
      operation_at("cas", 600, Outcome::fail, "precondition-failed: it is 3", "n3")};
  const ServiceRecord service = measured(operations);
  EXPECT_EQ(service.nodes.at("n1"), (NodeResponseCounts{3, 0}));
  EXPECT_EQ(service.nodes.at("n2"), (NodeResponseCounts{1, 1}));
  EXPECT_EQ(std::count_if(operations.begin(), operations.end(), is_answered), 1);
  EXPECT_EQ(to_value(service).find("nodes")->find("n2")->integer_or("answered", 0), 1);
}

}  // namespace
}  // namespace faultrig
