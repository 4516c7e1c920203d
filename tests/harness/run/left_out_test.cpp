// Clients know which nodes are gone, and do not ask those that lie.
#include <gtest/gtest.h>

#include <map>

#include "harness/generators/basics.hpp"
#include "harness/run/interpreter.hpp"

namespace faultrig {
namespace {

// Whom each of four workers asks, one operation each.
std::map<WorkerId, std::string> asked(Interpreter& interpreter, Time now) {
  std::map<WorkerId, std::string> nodes;
  while (true) {
    const Command command = interpreter.next(now);
    const auto* const invoke = std::get_if<InvokeCommand>(&command);
    if (invoke == nullptr) break;
    nodes[invoke->invocation.worker] = invoke->invocation.node;
  }
  for (const auto& [worker, node] : nodes) {
    interpreter.complete(worker, {Outcome::ok, Value(), std::nullopt}, now);
  }
  return nodes;
}

TEST(LeftOut, who_would_ask_a_node_that_is_gone_asks_the_next) {
  Interpreter interpreter(repeat(operation("read")), {4, {"n1", "n2", "n3", "n4"}, false},
                          Random(1), [](const Event&) {});
  using Nodes = std::map<WorkerId, std::string>;
  EXPECT_EQ(asked(interpreter, Time(1)), Nodes({{0, "n1"}, {1, "n2"}, {2, "n3"}, {3, "n4"}}));
  interpreter.leave_out({"n2", "n3"});
  EXPECT_EQ(asked(interpreter, Time(2)), Nodes({{0, "n1"}, {1, "n4"}, {2, "n4"}, {3, "n4"}}));
  interpreter.leave_out({"n4"});
  EXPECT_EQ(asked(interpreter, Time(3)), Nodes({{0, "n1"}, {1, "n2"}, {2, "n3"}, {3, "n1"}}));
  interpreter.leave_out({"n1", "n2", "n3", "n4"});
  EXPECT_EQ(asked(interpreter, Time(4)).size(), 4u) << "somebody has to be asked";
  interpreter.leave_out({"n4"});
  interpreter.ask_in_turn({"n3", "n4"});
  EXPECT_EQ(asked(interpreter, Time(5)), Nodes({{0, "n3"}, {1, "n3"}, {2, "n3"}, {3, "n3"}}));
}

TEST(AskInTurn, a_client_that_connects_slowly_stays_with_each_node_for_a_while) {
  InterpreterOptions options{2, {"n1", "n2", "n3"}, false};
  options.min_stay = Duration(10);
  Interpreter interpreter(repeat(operation("read")), options, Random(1), [](const Event&) {});
  using Nodes = std::map<WorkerId, std::string>;
  interpreter.ask_in_turn({"n2", "n3"});
  EXPECT_EQ(asked(interpreter, Time(1)), Nodes({{0, "n2"}, {1, "n3"}}));
  EXPECT_EQ(asked(interpreter, Time(10)), Nodes({{0, "n2"}, {1, "n3"}}));
  EXPECT_EQ(asked(interpreter, Time(11)), Nodes({{0, "n3"}, {1, "n2"}}));
  interpreter.ask_in_turn({"n1", "n2", "n3"});
  EXPECT_EQ(asked(interpreter, Time(12)), Nodes({{0, "n1"}, {1, "n2"}}));
  EXPECT_EQ(asked(interpreter, Time(13)), Nodes({{0, "n2"}, {1, "n3"}})) << "n3 would have to wait";
  interpreter.ask_in_turn({"n1", "n2", "n3"}, true);
  EXPECT_EQ(asked(interpreter, Time(14)), Nodes({{0, "n1"}, {1, "n2"}}));
  EXPECT_EQ(asked(interpreter, Time(15)), Nodes({{0, "n1"}, {1, "n2"}}));
}

}  // namespace
}  // namespace faultrig
