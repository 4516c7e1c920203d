#include "reports/page_drawings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/chart.hpp"
#include "reports/cycle_graph.hpp"
#include "reports/escape.hpp"
#include "reports/narrow_chart.hpp"
#include "reports/transaction_story.hpp"

namespace faultrig {
namespace {

std::string figure(std::string_view caption, const std::string& picture,
                   std::string_view css = "") {
  if (picture.empty()) return "";
  return fmt::format("<figure{}><figcaption>{}</figcaption>\n{}</figure>\n",
                     css.empty() ? "" : fmt::format(" class='{}'", css), escape_markup(caption),
                     picture);
}

// The first step that tells of an operation.
StepNumbers numbers_of(const Chapter& chapter) {
  StepNumbers numbers;
  for (std::size_t i = 0; i < chapter.steps.size(); ++i) {
    if (!chapter.steps[i].marks.empty()) continue;
    for (const std::int64_t event : chapter.steps[i].operations) numbers.try_emplace(event, i + 1);
  }
  return numbers;
}

std::string close_up(const Report& report, const Chapter& chapter) {
  std::vector<Operation> drawn = chapter.operations;
  for (const Operation& operation : chapter.operations_too) {
    const bool is_drawn =
        std::ranges::count(drawn, operation.invoked_at, &Operation::invoked_at) > 0;
    if (!is_drawn) drawn.push_back(operation);
  }
  std::ranges::stable_sort(drawn, {}, &Operation::invoked_at);
  const FaultsInForce* faults = chapter.in_force ? &*chapter.in_force : nullptr;
  const std::string picture =
      close_up_chart(drawn, chapter.impossible, faults, chapter.labels, chapter.ties);
  std::string caption = "The operations that prove it, in order";
  if (!chapter.ties.empty()) {
    caption = "The same steps. Blue arrows: what was read; red, dashed: what was missed";
  } else if (report.record != nullptr) {
    caption += ": process and node; shaded: active faults";
  }
  if (picture.find("class='gap'") != std::string::npos) caption += "; dotted: skipped time";
  return figure(caption, picture + narrow_close_up_chart(drawn, chapter.impossible, faults,
                                                         chapter.labels, chapter.ties));
}

}  // namespace

std::vector<std::string> drawings_of(const Report& report, const Chapter& chapter) {
  if (chapter.chart) {
    std::string chart = figure(chapter.chart_caption, chapter.chart(numbers_of(chapter)));
    if (!chart.empty()) return {std::move(chart)};
  }
  std::vector<std::string> pictures = {close_up(report, chapter)};
  // The chapter tells the first anomaly. The cycles of the others are folded.
  for (const NotIsolated::Anomaly& anomaly : chapter.cycles) {
    const std::string graph = cycle_graph(anomaly);
    if (graph.empty()) continue;
    if (&anomaly == &chapter.cycles.front()) {
      pictures.push_back(figure(anomaly_title(anomaly), graph, "graph"));
      continue;
    }
    pictures.push_back(
        fmt::format("<details><summary>Also found: {}, with its own T1 and T2</summary>\n<figure "
                    "class='graph'>{}</figure></details>\n",
                    escape_markup(anomaly_title(anomaly)), graph));
  }
  return pictures;
}

}  // namespace faultrig
