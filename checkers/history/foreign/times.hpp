// Times as other programs write them: whole numbers, seconds with a point, texts with a unit
// ("1.5ms"), dates ("2024-05-01T10:00:00.25Z"), and all of these in quotes.
//
// A whole number without a unit counts nanoseconds, unless the file has times with a point too:
// then all of them are seconds, or what their length says. So whoever reads a file asks TimeScale
// when it has seen them all. A date without
// a zone is one of UTC; between the dates of one file that changes nothing. Cost: none to speak of.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/event.hpp"

namespace faultrig {

enum class TimeUnit : std::uint8_t {
  unsaid,
  nanoseconds,
  microseconds,
  milliseconds,
  seconds,
  minutes,
};

struct ToldTime {
  Time time{};
  bool is_plain = false;  // a whole number whose unit nobody said
  // What a number with a point was taken to count, where nobody said it.
  TimeUnit guessed = TimeUnit::unsaid;
};

// Nothing for what is no time, or beyond what 64 bits of nanoseconds hold.
std::optional<ToldTime> time_from(const Value& value, TimeUnit unit = TimeUnit::unsaid);
// "2024-05-01T10:00:00.25+02:00", also with a blank for the T, a comma for the point or no zone.
std::optional<Time> time_of_date(std::string_view text);

// What to tell whoever wrote a text in the place of a time.
std::string cannot_read_time(const std::string& text);

// The time of a plain number that is so long that it counts from 1970, in whatever unit; 0 for
// others.
Time time_since_1970(std::int64_t number);

// What the plain numbers of one file count.
class TimeScale {
 public:
  void see(const ToldTime& told) {
    if (told.guessed != TimeUnit::unsaid) unit_ = told.guessed;
  }
  // The time in nanoseconds, once everything was seen.
  Time settled(const ToldTime& told) const;

 private:
  TimeUnit unit_ = TimeUnit::unsaid;
};

}  // namespace faultrig
