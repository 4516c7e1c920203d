#include "live/compose/service_health.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace faultrig::live {

using std::chrono::nanoseconds;

HealthCheck read_health_check(const YamlTree& value, const ComposeReading& reading) {
  constexpr nanoseconds longest = std::chrono::hours(1);
  nanoseconds interval = std::chrono::seconds(30), timeout = std::chrono::seconds(30), grace{};
  int retries = 3;
  HealthCheck check;
  std::vector<std::string> test;
  for (const auto& [key, given] : reading.map(value, "healthcheck")) {
    const auto length = [&, &key = key, &given = given] {
      return std::min(reading.duration(given, key), longest);
    };
    if (key == "test") {
      test = reading.texts(given, key);
      if (given.is_scalar()) test.insert(test.begin(), "CMD-SHELL");
    } else if (key == "interval") {
      interval = length();
    } else if (key == "timeout") {
      timeout = length();
    } else if (key == "start_period") {
      grace = length();
    } else if (key == "retries") {
      const int number = reading.number(given, key, 0, 10'000);
      if (number > 0) retries = number;
    } else if (key == "disable") {
      check.is_off = reading.flag(given, key);
    } else if (key != "start_interval" && !key.starts_with("x-")) {
      throw reading.error(given, fmt::format("unknown key `healthcheck.{}`", key));
    }
  }
  const auto in_milliseconds = [](nanoseconds time) {
    return std::max(std::chrono::duration_cast<std::chrono::milliseconds>(time),
                    std::chrono::milliseconds(1));
  };
  check.timeout = in_milliseconds(timeout);
  check.patience = std::max(in_milliseconds(grace + interval * retries), shortest_patience);
  if (!test.empty()) {
    const std::optional<std::vector<std::string>> command = health_command(test);
    if (!command) {
      throw reading.error(value, "`healthcheck.test` is not a valid command",
                          "a list must begin with CMD or CMD-SHELL");
    }
    check.command = *command;
    check.is_off = check.is_off || command->empty();
  }
  return check;
}

}  // namespace faultrig::live
