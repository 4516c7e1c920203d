#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "reports/chart.hpp"
#include "reports/chart_parts.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// In units of the drawing, which is as wide as half a page.
constexpr double wide = 620;
constexpr double plot_from = 70;
constexpr double plot_to = wide - 12;
constexpr double plot_top = 30;
constexpr double plot_bottom = 150;
constexpr double step_above = 13;  // its mark
constexpr int spots = 180;         // columns in which equal totals are one mark

// What all accounts hold; nothing where the answer is no map of whole numbers.
std::optional<double> sum_of(const Value& balances) {
  if (!balances.is_map()) return std::nullopt;
  double sum = 0;
  for (const auto& [account, balance] : balances.as_map()) {
    if (!balance.is_integer()) return std::nullopt;
    sum += static_cast<double>(balance.as_integer());
  }
  return sum;
}

struct Mark {
  Time at;
  std::int64_t event = 0;  // of the invocation of the first
  std::uint64_t reads = 0;
};

// By spot and total.
using Marks = std::map<std::pair<int, double>, Mark>;

double x_of(int spot) { return plot_from + (plot_to - plot_from) * spot / spots; }

}  // namespace

std::string totals_chart(std::span<const Operation> operations, std::int64_t total,
                         const RunRecord* record, const StepNumbers& steps) {
  const double right_total = static_cast<double>(total);
  Time last{1};
  for (const Operation& operation : operations) last = std::max(last, ended_at(operation));
  double lowest = right_total, highest = right_total;
  Marks marks;
  std::string first_wrong;
  struct Told {
    Time at;
    double sum;
    std::size_t number;
    std::int64_t event;
  };
  std::vector<Told> told;
  for (const Operation& operation : operations) {
    if (operation.f != "read" || operation.outcome != Outcome::ok) continue;
    const std::optional<double> sum = sum_of(operation.output);
    if (!sum) continue;
    if (first_wrong.empty() && *sum != right_total) {
      first_wrong =
          fmt::format("a wrong total, the first {} at {}", *sum, seconds(operation.invoke_time));
    }
    lowest = std::min(lowest, *sum);
    highest = std::max(highest, *sum);
    if (const auto step = steps.find(operation.invoked_at); step != steps.end()) {
      told.push_back({ended_at(operation), *sum, step->second, step->first});
    }
    const double share = in_seconds(ended_at(operation)) / in_seconds(last);
    Mark& mark = marks[{static_cast<int>(std::clamp(share, 0.0, 1.0) * spots), *sum}];
    if (mark.reads++ > 0) continue;
    mark.at = ended_at(operation);
    mark.event = operation.invoked_at;
  }
  if (marks.empty() || lowest == highest) return "";
  const auto y_of = [&](double sum) {
    return plot_bottom - (sum - lowest) / (highest - lowest) * (plot_bottom - plot_top);
  };
  std::string out;
  put_fault_strip(out, {plot_from, plot_to, plot_bottom, last}, record);
  const auto put_level = [&](double sum, std::string_view css) {
    put(out, "<line x1='{:.0f}' x2='{:.0f}' y1='{:.1f}' y2='{:.1f}' class='{}'/>\n", plot_from,
        plot_to, y_of(sum), y_of(sum), css);
    put_text(out, plot_from - 8, y_of(sum) + 4, "label end", fmt::format("{}", sum));
  };
  put_level(right_total, "phase");
  if (y_of(lowest) - y_of(right_total) > 12) put_level(lowest, "grid");
  if (y_of(right_total) - y_of(highest) > 12) put_level(highest, "grid");
  for (const auto& [place, mark] : marks) {
    const bool is_right = place.second == right_total;
    const std::string words = fmt::format("a total of {} at {}, {}", place.second, seconds(mark.at),
                                          counted(mark.reads, "read"));
    const std::string spot = fmt::format(
        "<title>{}</title><circle cx='{:.1f}' cy='{:.1f}' r='{}' class='{}'/>", words,
        x_of(place.first), y_of(place.second), is_right ? 1.5 : 3.5, is_right ? "right" : "wrong");
    // A wrong one leads to the first read that it stands for; by keyboard `n` does.
    out += is_right ? "<g>" + spot + "</g>\n"
                    : fmt::format(
                          "<a href='#op={0}' data-op='{0}' data-mark='{1}' tabindex='-1'>{2}</a>\n",
                          mark.event, wrong_marks, spot);
  }
  std::vector<StepMark> numbers;
  for (const Told& step : told) {
    const double x = plot_from + (plot_to - plot_from) * in_seconds(step.at) / in_seconds(last);
    const double y = y_of(step.sum);
    numbers.push_back(
        {x, y - step_above > plot_top ? y - step_above : y + step_above, step.number, step.event});
  }
  put_steps(out, std::move(numbers), plot_from, plot_to);
  // Below the plot, where no mark can be.
  put_text(out, plot_from + 60, plot_bottom + 18, "label", "red: " + first_wrong);
  put_text(out, plot_from, plot_bottom + 18, "tick", "0 s");
  put_text(out, plot_to, plot_bottom + 18, "tick end", seconds(last));
  return fmt::format(
      "<svg viewBox='0 0 {:.0f} {:.0f}' role='group' aria-label='the total balance in each read'>\n"
      "{}</svg>\n",
      wide, plot_bottom + 24, out);
}

}  // namespace faultrig
