// A lenient JSON parser, for maps as Python and JavaScript print them and as people type them:
//
//   {'process': 0, 'value': None, 'ok': True}     {process: 0, type: 'invoke', value: [1, 2,],}
//   (1, 2) and {1, 2}                             lists; a set is sorted
//   deque([1, 2])  Decimal('0.5')                 the value in the parentheses
//   // and # and /* */                            comments
//
// Strict JSON has its usual meaning. Cost: linear.
#pragma once

#include <cstddef>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// Parses the value at the start of `text`, nested at most 64 deep, and sets `end` to the offset
// after it. Throws JsonError.
Value read_loose_json(std::string_view text, std::size_t& end);

}  // namespace faultrig
