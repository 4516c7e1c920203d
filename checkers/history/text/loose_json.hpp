// Maps as Python and JavaScript print them, and as people type JSON:
//
//   {'process': 0, 'value': None, 'ok': True}     {process: 0, type: 'invoke', value: [1, 2,],}
//   (1, 2) and {1, 2}                             lists; that of a set is in order
//   deque([1, 2])  Decimal('0.5')                 what stands in the brackets
//   // and # and /* */                            comments
//
// What is strict JSON means the same here. Cost: linear.
#pragma once

#include <cstddef>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// The value at the beginning of `text`; `end` is where it ends. Nested at most 64 deep. Throws
// JsonError.
Value read_loose_json(std::string_view text, std::size_t& end);

}  // namespace faultrig
