// The time that reading a file may take. The caller that grants it keeps a ReadingTime; the readers
// of histories ask now and then, on the same thread, and give up when it is over.
#pragma once

#include <stdexcept>
#include <stop_token>

namespace faultrig {

struct ReadingTooLong : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class ReadingTime {
 public:
  // Over when the token is asked to stop. One at a time for each thread.
  explicit ReadingTime(std::stop_token token);
  ~ReadingTime();
  ReadingTime(const ReadingTime&) = delete;
  ReadingTime& operator=(const ReadingTime&) = delete;

  // Throws ReadingTooLong. Cheap: it looks at one call in some thousands.
  static void ask();
  // The same, but it always looks.
  static void ask_now();
};

}  // namespace faultrig
