#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

std::string_view words_for(SearchEnd end) {
  switch (end) {
    case SearchEnd::linearizable:
    case SearchEnd::impossible:
      return "it was decided";
    case SearchEnd::steps_spent:
      return "the step budget ran out";
    case SearchEnd::memory_spent:
      return "the memory budget ran out";
    case SearchEnd::stopped:
      break;
  }
  return "the time limit was reached";
}

}  // namespace faultrig
