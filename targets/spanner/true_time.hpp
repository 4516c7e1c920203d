// What time it is by the clock of the first node, as an interval that surely has it. A node asks
// for the time again and again. The answer was right at some moment since the question, and from
// then on the uncertainty grows: of two monotonic clocks one may run up to twice as fast as the
// other.
//
// Source: Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012), section 3.
#pragma once

#include <optional>

#include "targets/spanner/messages.hpp"

namespace faultrig::spanner {

struct Interval {
  Stamp earliest = 0, latest = 0;
};

class TrueTime {
 public:
  // `asked` and `answered` are by the node's own clock: when the question went out, and when the
  // answer came.
  void learn(Stamp asked, Stamp answered, Stamp time) {
    if (!known_ || now(answered).latest - now(answered).earliest > 2 * (answered - asked)) {
      known_ = {asked, answered, time};
    }
  }
  bool is_known() const { return known_.has_value(); }
  Interval now(Stamp own) const {
    const auto& [asked, answered, time] = *known_;
    return {time + (own - answered) / 2, time + 2 * (own - asked)};
  }

 private:
  struct Answer {
    Stamp asked = 0, answered = 0, time = 0;
  };
  std::optional<Answer> known_;
};

}  // namespace faultrig::spanner
