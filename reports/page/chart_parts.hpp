// The building blocks of charts: time scales and marks. Each `put` function appends SVG to `out`.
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

// The widths, in SVG units, of the labels on the left, the plot and the right margin.
inline constexpr int left = 96;
inline constexpr int columns = 1000;
inline constexpr int right = 44;

double in_seconds(Duration time);

// Maps the run's time to columns of the plot.
struct Scale {
  Time from{};
  Time to{};
  // Returns the SVG x coordinate of a time, clamped to the plot.
  double x(Time time) const {
    const double share = in_seconds(time - from) / std::max(1e-9, in_seconds(to - from));
    return left + columns * std::clamp(share, 0.0, 1.0);
  }
  // Returns the index of the plot column that contains the time, clamped to the plot.
  int column(Time time) const {
    return std::clamp(static_cast<int>(x(time)) - left, 0, columns - 1);
  }
};

// Appends formatted text to `out`, without escaping it.
template <typename... Arguments>
void put(std::string& out, fmt::format_string<Arguments...> form, Arguments&&... arguments) {
  out += fmt::format(form, std::forward<Arguments>(arguments)...);
}

// Truncates a text to about `most` bytes, and adds an ellipsis if it was longer.
std::string brief(const std::string& text, std::size_t most);
// Appends an SVG <text> element of class `css` to `out`, and escapes the text.
void put_text(std::string& out, double x, double y, std::string_view css, std::string_view text);
// Draws a band over the time in which a fault was active, with a tooltip that describes it.
void put_band(std::string& out, const Scale& scale, const FaultRecord& fault, std::string_view css,
              double top, double height);
// Draws vertical grid lines from `top` to `bottom`, with their times below.
void put_axis(std::string& out, const Scale& scale, double top, double bottom);
// The height of the strip that `put_fault_strip` draws.
inline constexpr double strip_height = 16;
// The area of a half-page plot. The x range [from, to] shows the run from time 0 to `last`.
struct Plot {
  double from = 0, to = 0, bottom = 0;
  Time last{1};
  // Returns the SVG x coordinate of a time, clamped to the plot.
  double x(Time time) const {
    return from + (to - from) * std::clamp(in_seconds(time) / in_seconds(last), 0.0, 1.0);
  }
};
// Draws the effective faults as a strip above the plot, labeled where there is space, and shades
// the plot below them. `record` may be nullptr.
void put_fault_strip(std::string& out, const Plot& plot, const RunRecord* record);

// A marker with the number of a step of the explanation, which links to its operation.
struct StepMark {
  double x = 0, y = 0;  // its center
  std::size_t number = 0;
  std::int64_t event = 0;  // the event index of the invocation
};
// Draws the markers, moving overlapping ones side by side. Their centers always stay between `from`
// and `to`.
void put_steps(std::string& out, std::vector<StepMark> steps, double from, double to);

}  // namespace faultrig
