// A timeout for parsing a history. The caller keeps a ReadingTime alive, and the parsers poll it on
// the same thread.
#pragma once

#include <stdexcept>
#include <stop_token>

namespace faultrig {

struct ReadingTooLong : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// While it exists, lets a stop token cancel the parsing of histories on this thread.
class ReadingTime {
 public:
  // The time is up when a stop is requested. A thread may have only one ReadingTime at a time.
  explicit ReadingTime(std::stop_token token);
  ~ReadingTime();
  ReadingTime(const ReadingTime&) = delete;
  ReadingTime& operator=(const ReadingTime&) = delete;

  // Throws ReadingTooLong if the time is up. It is cheap, since it checks only once in thousands of
  // calls.
  static void ask();
  // Throws ReadingTooLong if the time is up. Unlike `ask`, it checks on every call.
  static void ask_now();
};

}  // namespace faultrig
