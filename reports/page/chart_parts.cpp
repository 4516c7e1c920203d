#include "reports/page/chart_parts.hpp"

#include <ranges>
#include <span>

#include "harness/faults/fault_catalog.hpp"
#include "reports/chart.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

std::string fault_tip(const FaultRecord& fault) {
  std::string tip = fmt::format("#{} {} {} to {}\n{}", fault.id, fault.kind, seconds(fault.started),
                                until(fault.ended), fault.detail);
  for (const FaultEvidence& seen : fault.evidence) tip += "\n" + to_text(seen);
  return escape_markup(tip);
}

constexpr double step_radius = 7.5;
constexpr double step_room = 2 * step_radius + 1;  // from the middle of one to that of the next

// Moves the steps of a row apart: to the right, and back to the left where they would pass `to`.
void spread(std::span<StepMark> row, double from, double to) {
  std::ranges::stable_sort(row, {}, &StepMark::x);
  const double gaps = std::max(1.0, static_cast<double>(row.size()) - 1);
  const double room = std::min(step_room, (to - from) / gaps);
  double minimum = from;
  for (StepMark& step : row) {
    step.x = std::max(step.x, minimum);
    minimum = step.x + room;
  }
  double most = to;
  for (StepMark& step : std::views::reverse(row)) {
    step.x = std::min(step.x, most);
    most = step.x - room;
  }
}

}  // namespace

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }

std::string brief(const std::string& text, std::size_t most) {
  if (text.size() <= most) return text;
  std::size_t length = most - 1;
  while (length > 0 && (static_cast<unsigned char>(text[length]) & 0xC0U) == 0x80U) --length;
  return text.substr(0, length) + "\u2026";
}

void put_text(std::string& out, double x, double y, std::string_view css, std::string_view text) {
  put(out, "<text x='{:.1f}' y='{:.1f}' class='{}'>{}</text>\n", x, y, css, escape_markup(text));
}

void put_band(std::string& out, const Scale& scale, const FaultRecord& fault, std::string_view css,
              double top, double height) {
  const double x = scale.x(fault.started);
  const double end = scale.x(fault.ended.value_or(scale.to));
  put(out,
      "<rect x='{:.1f}' y='{:.1f}' width='{:.1f}' height='{:.1f}' class='{} {}{}'>"
      "<title>{}</title></rect>\n",
      x, top, std::max(1.5, end - x), height, css, family_class(fault.family),
      fault.took_effect ? "" : " unbitten", fault_tip(fault));
}

void put_axis(std::string& out, const Scale& scale, double top, double bottom) {
  for (const Time tick : axis_ticks(scale.from, scale.to, 12)) {
    const double x = scale.x(tick);
    put(out, "<line x1='{0:.1f}' x2='{0:.1f}' y1='{1:.1f}' y2='{2:.1f}' class='grid'/>\n", x, top,
        bottom);
    put_text(out, x, bottom + 14, "tick middle", fmt::format("{:g} s", in_seconds(tick)));
  }
}

void put_fault_strip(std::string& out, const Plot& plot, const RunRecord* record) {
  if (record == nullptr) return;
  constexpr std::size_t max_shades = 12;  // of more, shades are mud
  const auto count = std::ranges::count_if(record->faults, &FaultRecord::took_effect);
  const double shade_to =
      static_cast<std::size_t>(count) <= max_shades ? plot.bottom : strip_height;
  double free_from = 0;  // for the next name
  for (const FaultRecord& fault : record->faults) {
    if (!fault.took_effect) continue;
    const double from = plot.x(fault.started);
    const double wide = std::max(1.5, plot.x(fault.ended.value_or(plot.last)) - from);
    const std::string css = family_class(fault.family);
    put(out,
        "<g><title>{}</title><rect x='{:.1f}' y='0' width='{:.1f}' height='{:.1f}' class='shade "
        "{}'/><rect x='{:.1f}' y='0' width='{:.1f}' height='3' class='band {}'/></g>\n",
        fault_tip(fault), from, wide, shade_to, css, from, wide, css);
    const std::string number = fmt::format("#{}", fault.id);
    const std::string name = number + " " + fault.kind;
    const auto fits = [&](const std::string& text) {
      return from >= free_from && static_cast<double>(text.size()) * 5.6 < wide;
    };
    if (!fits(number)) continue;
    put_text(out, from + 2, 13, "note", fits(name) ? name : number);
    free_from = from + wide;
  }
}

void put_steps(std::string& out, std::vector<StepMark> steps, double from, double to) {
  std::ranges::stable_sort(steps, {}, &StepMark::y);
  for (auto row = steps.begin(); row != steps.end();) {
    const auto last = std::adjacent_find(
        row, steps.end(),
        [](const auto& above, const auto& below) { return below.y - above.y >= step_room; });
    const auto end = last == steps.end() ? last : last + 1;
    spread({row, end}, from, to);
    row = end;
  }
  // The order in which a keyboard reaches them.
  std::ranges::stable_sort(steps, {}, &StepMark::number);
  constexpr double baseline = 4;  // of the number, below the middle
  for (const StepMark& step : steps) {
    put(out,
        "<a href='#op={0}' data-op='{0}'><title>step {1}</title><circle cx='{2:.1f}' "
        "cy='{3:.1f}' r='{4}' class='step'/>",
        step.event, step.number, step.x, step.y, step_radius);
    put_text(out, step.x, step.y + baseline, "label middle", fmt::format("{}", step.number));
    out += "</a>\n";
  }
}

std::string family_class(const std::string& family) {
  return fault_family_from(family) ? family : "other";
}

std::vector<Time> axis_ticks(Time from, Time to, std::size_t most) {
  constexpr std::int64_t mantissas[] = {1, 2, 5};
  std::vector<Time> ticks;
  for (std::int64_t power = 1'000; ticks.empty() && power <= 1'000'000'000'000'000; power *= 10) {
    for (const std::int64_t mantissa : mantissas) {
      const std::int64_t step = power * mantissa;
      if ((to - from).count() / step >= static_cast<std::int64_t>(most)) continue;
      const std::int64_t first = (from.count() + step - 1) / step * step;
      for (std::int64_t at = first; at <= to.count(); at += step) ticks.emplace_back(at);
      break;
    }
  }
  return ticks;
}

}  // namespace faultrig
