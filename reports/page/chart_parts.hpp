// What the charts are drawn with: a scale of time, and the marks that stand on it. Each function
// appends SVG to `out`.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/run/run_record.hpp"

namespace faultrig {

// In units of the drawing: the plot lies between the labels on its left and the margin on its
// right.
inline constexpr int left = 96;
inline constexpr int columns = 1000;
inline constexpr int right = 44;

double in_seconds(Duration time);

// Maps the run's time to columns of the plot.
struct Scale {
  Time from{};
  Time to{};
  double x(Time time) const {
    const double share = in_seconds(time - from) / std::max(1e-9, in_seconds(to - from));
    return left + columns * std::clamp(share, 0.0, 1.0);
  }
  int column(Time time) const {
    return std::clamp(static_cast<int>(x(time)) - left, 0, columns - 1);
  }
};

template <typename... Arguments>
void put(std::string& out, fmt::format_string<Arguments...> form, Arguments&&... arguments) {
  out += fmt::format(form, std::forward<Arguments>(arguments)...);
}

// The beginning of a text, of at most about so many letters.
std::string brief(const std::string& text, std::size_t most);
void put_text(std::string& out, double x, double y, std::string_view css, std::string_view text);
// The time in which a fault was active; what it did is shown when the mouse is over it.
void put_band(std::string& out, const Scale& scale, const FaultRecord& fault, std::string_view css,
              double top, double height);
void put_axis(std::string& out, const Scale& scale, double top, double bottom);
// Over a plot of half a page that shows the run from 0 to `last`: a strip with the faults that took
// effect, named where there is room, and their shade down to `bottom`. `record` may be nullptr.
inline constexpr double strip_height = 16;
struct Plot {
  double from = 0, to = 0, bottom = 0;
  Time last{1};
  double x(Time time) const {
    return from + (to - from) * std::clamp(in_seconds(time) / in_seconds(last), 0.0, 1.0);
  }
};
void put_fault_strip(std::string& out, const Plot& plot, const RunRecord* record);

// The number of a step of the story, as a link to its operation.
struct StepMark {
  double x = 0, y = 0;  // of its middle
  std::size_t number = 0;
  std::int64_t event = 0;  // of the invocation
};
// Those that would hide each other stand side by side. All middles stay between `from` and `to`,
// however many there are.
void put_steps(std::string& out, std::vector<StepMark> steps, double from, double to);

}  // namespace faultrig
