// An alternative interpretation of an ambiguous history file. For example, an unused field may be
// the key, or the timestamps may give a different order than the lines.
//
// A verdict is certain only if every interpretation leads to it. Otherwise it is unknown, and the
// supposition is given as the reason. Each interpretation costs another check, so some are tried
// only if they can change the result.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace faultrig {

class History;

struct OtherReading {
  std::string supposition;  // what it assumes: "the field \"cell\" names the object"
  // Converts the history to this interpretation, or throws HistoryError if it is impossible. An
  // empty function means that the file cannot be interpreted, so that any verdict would be a guess.
  std::function<History(const History&)> read;
  // If true, it is tried only after a violation was found: either it is no stricter than the
  // default interpretation, or that one is very unlikely to pass by accident.
  bool only_acquits = false;
};

}  // namespace faultrig
