// Implements ObjectJudge for any model: it compiles the operations, runs the cheapest algorithm
// that applies (decision.hpp), and turns the result into evidence (explanation.hpp).
#pragma once

#include <memory>

#include "checkers/linearizability/any_model.hpp"
#include "checkers/linearizability/object_judge.hpp"

namespace faultrig {

std::unique_ptr<ObjectJudge> make_model_judge(ModelFactory models);

}  // namespace faultrig
