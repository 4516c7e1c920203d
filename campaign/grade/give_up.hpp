// The end of a grading whose items have not all been judged. Nobody loses them for that, unless the
// time was up for work that is known to be what takes so long, or for tests: what they try is
// quick.
#pragma once

#include <string>

#include "reports/grade_results.hpp"

namespace faultrig {

enum class GivenUp { worker_ended, late, late_tests };
void give_up_rest(Grade& grade, const std::string& why, GivenUp how);

}  // namespace faultrig
