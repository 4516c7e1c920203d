// Parses the timestamps of other tools: integers, fractional seconds, numbers with a unit ("1.5ms")
// and dates ("2024-05-01T10:00:00.25Z"), quoted or not.
//
// An integer without a unit counts nanoseconds, unless the file also has fractional times. Then all
// are seconds, or the unit that their magnitude suggests, so a reader must see all times before it
// converts any (`TimeScale`). A date without a zone is UTC, which does not affect the order within
// a file. Cost: negligible.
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

// A parsed timestamp, whose unit may not be known yet.
struct ToldTime {
  Time time{};
  bool is_plain = false;  // it was an integer without a unit
  // The unit that was assumed for a fractional number without one.
  TimeUnit guessed = TimeUnit::unsaid;
};

// Parses a timestamp. Returns nullopt if the value is not one, or overflows 64 bits of nanoseconds.
std::optional<ToldTime> time_from(const Value& value, TimeUnit unit = TimeUnit::unsaid);
// Parses a date like "2024-05-01T10:00:00.25+02:00", or a time of day alone. The T may be a space,
// the point may be a comma, and the zone may be missing.
std::optional<Time> time_of_date(std::string_view text);

// Returns the error message for a timestamp that cannot be parsed.
std::string cannot_read_time(const std::string& text);

// Interprets a number as a Unix time, in the unit that puts it between about 2000 and 2100. Returns
// 0 if no unit does.
Time time_since_1970(std::int64_t number);

// Infers the unit of a file's integer timestamps from its fractional ones.
class TimeScale {
 public:
  // Adopts the unit that was guessed for this timestamp, if any, as the unit of the whole file.
  void see(const ToldTime& told) {
    if (told.guessed != TimeUnit::unsaid) unit_ = told.guessed;
  }
  // Converts a timestamp to nanoseconds. Call it after `see` has been given all times of the file.
  Time settled(const ToldTime& told) const;

 private:
  TimeUnit unit_ = TimeUnit::unsaid;
};

}  // namespace faultrig
