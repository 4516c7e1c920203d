// Naive reference implementations of the models, and random histories for them. They use plain
// Values, enumerate every outcome of a step, and share no code with checkers/models.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig::testing {

struct ModelTwin {
  std::string name;  // the name in model_catalog()
  Value initial;     // the initial value for the checker
  Value start;       // the reference's own initial state
  // An invocation (f and input) drawn at random.
  std::function<Operation(Dice&)> invent;
  // Results that such an operation might have, right or wrong.
  std::function<std::vector<Value>(const Operation&)> results;
  // Returns all possible next states, or none if the result is illegal. For an unknown outcome,
  // that covers everything that the operation may have done.
  std::function<std::vector<Value>(const Value& state, const Operation&)> next;
};

const std::vector<ModelTwin>& model_twins();

struct TwinShape {
  int operations = 7;
  int clients = 3;
  int unknown_percent = 0;
  int wrong_percent = 0;  // results drawn at random
};
std::vector<Operation> random_twin_history(const ModelTwin& twin, const TwinShape& shape,
                                           std::uint64_t seed);

// Tries every order, with every subset of the unknown operations and every outcome of each.
bool is_linearizable_by_brute_force(const ModelTwin& twin,
                                    const std::vector<Operation>& operations);

}  // namespace faultrig::testing
