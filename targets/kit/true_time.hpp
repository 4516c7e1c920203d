// TrueTime: an interval that is guaranteed to contain the time of the time master, which is the
// first node. Each node polls the master. A reply was correct at some moment since the request, and
// the uncertainty grows from then on, because one monotonic clock may run up to `ratio` times as
// fast as another. All times are nanoseconds.
//
// Source: Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012), section 3.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>

#include "targets/kit/fields.hpp"

namespace faultrig {

struct TimeRequest {
  static constexpr std::string_view type = "ask_time";
  std::int64_t asked = 0;  // when it was sent, by the sender's clock
  static constexpr auto fields = std::tuple(field("asked", &TimeRequest::asked));
};
struct TimeAnswer {
  static constexpr std::string_view type = "time";
  std::int64_t asked = 0, time = 0;
  static constexpr auto fields =
      std::tuple(field("asked", &TimeAnswer::asked), field("time", &TimeAnswer::time));
};

struct TimeInterval {
  std::int64_t earliest = 0, latest = 0;
};

class TrueTime {
 public:
  explicit TrueTime(std::int64_t ratio) : ratio_(ratio) {}

  // Adopts the master's `time` if that narrows the interval. `asked` and `answered` are the local
  // times at which the request left and the reply arrived.
  void synchronize(std::int64_t asked, std::int64_t answered, std::int64_t time) {
    if (!known_ || now(answered).latest - now(answered).earliest > ratio_ * (answered - asked)) {
      known_ = {asked, answered, time};
    }
  }
  // Returns whether the clock has been synchronized with the time master at least once.
  bool is_known() const { return known_.has_value(); }
  // Returns the paper's TT.now() at local time `own`. Requires is_known().
  TimeInterval now(std::int64_t own) const {
    const auto& [asked, answered, time] = *known_;
    return {time + (own - answered) / ratio_, time + ratio_ * (own - asked)};
  }

 private:
  struct Answer {
    std::int64_t asked = 0, answered = 0, time = 0;
  };
  std::int64_t ratio_;
  std::optional<Answer> known_;
};

}  // namespace faultrig
