// Checks the objects of one model: compiles the operations, lets the cheapest sure procedure decide
// (decision.hpp), and turns what it found into evidence (explanation.hpp).
#pragma once

#include <memory>

#include "checkers/linearizability/any_model.hpp"
#include "checkers/linearizability/object_judge.hpp"

namespace faultrig {

std::unique_ptr<ObjectJudge> make_model_judge(ModelFactory models);

}  // namespace faultrig
