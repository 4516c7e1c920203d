#include "campaign/grade/patience.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Most runs take a tenth of a second. Two items that are lost for their time, with two runs each,
// must be over within the eight minutes that a submission has.
constexpr seconds most_work{30};
constexpr seconds most_sleep{60};
constexpr seconds between_readings{1};
// A reading looks at all processes of the machine, which takes seconds where that is busy. It must
// not become what the run waits for: at most one part in so many of its time.
constexpr int share_of_readings = 20;

class RunPatience {
 public:
  explicit RunPatience(const Patience& patience)
      : patience_(patience), next_(patience.clock() + between_readings) {}

  std::string ask() {
    if (reason_.empty()) look();
    return reason_;
  }

 private:
  void look() {
    const std::chrono::nanoseconds now = patience_.clock();
    if (now < next_) return;
    const ProgramTime time = patience_.processor();
    const std::chrono::nanoseconds read = patience_.clock();
    next_ = read +
            std::max<std::chrono::nanoseconds>(between_readings, share_of_readings * (read - now));
    // The first second is free, since most runs end in it.
    if (!last_at_) {
      last_at_ = now;
      last_ = time;
    }
    const milliseconds worked = std::max(milliseconds(0), time.worked - last_.worked);
    const milliseconds waited = std::max(milliseconds(0), time.waited - last_.waited);
    worked_ += worked;
    slept_ += std::max(std::chrono::nanoseconds(0), now - *last_at_ - worked - waited);
    last_at_ = read;  // nobody slept meanwhile
    last_ = time;
    if (worked_ > patience_.with_work) {
      reason_ = fmt::format("{} {} s in one run", cpu_limit_reached,
                            std::chrono::duration_cast<seconds>(patience_.with_work).count());
    }
    if (slept_ > patience_.with_sleep) {
      reason_ = fmt::format("the program slept for more than {} s in one run",
                            std::chrono::duration_cast<seconds>(patience_.with_sleep).count());
    }
  }

  Patience patience_;
  std::chrono::nanoseconds next_;
  std::optional<std::chrono::nanoseconds> last_at_;  // when the processor time was read
  ProgramTime last_;
  milliseconds worked_{};
  std::chrono::nanoseconds slept_{};
  std::string reason_;
};

}  // namespace

Patience patience_with_programs(unsigned runs_at_once) {
  return {most_work * runs_at_once, most_sleep};
}

std::chrono::nanoseconds charged_time(std::chrono::nanoseconds real, std::chrono::nanoseconds cpu,
                                      unsigned jobs) {
  return std::clamp<std::chrono::nanoseconds>(cpu / std::max(jobs, 1u), real / max_slowdown, real);
}

std::function<std::string()> patience_with_run(const Patience& patience) {
  return [run = RunPatience(patience)]() mutable { return run.ask(); };
}

}  // namespace faultrig
