#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <vector>

#include "reports/chart.hpp"
#include "reports/page/chart_parts.hpp"
#include "reports/page/close_up_chart.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// In units of the drawing: as wide as half a page, or as a phone.
struct Sheet {
  double width, plot_left;
  std::size_t longest_name;  // of a process or a node
  std::string_view css;
};
constexpr Sheet wide_sheet = {620, 92, 8, "wide"};
constexpr Sheet narrow_sheet = {350, 62, 4, "narrow"};
constexpr double right_margin = 10;
constexpr double row_height = 27;
constexpr double close_lane_height = 17;
constexpr std::size_t max_rows = 24;
constexpr std::size_t max_lanes = 4;
constexpr std::size_t max_label_size = 34;
constexpr double letter = 7.3;  // width of one in a label

// Where events stand: one after the other, at equal distances.
class EventScale {
 public:
  EventScale(std::span<const Operation> operations, const Sheet& sheet, double right)
      : sheet_(sheet), right_(right) {
    for (const Operation& operation : operations) {
      events_.push_back({operation.invoked_at, operation.invoke_time});
      if (operation.completed_at != Operation::never) {
        events_.push_back({operation.completed_at, ended_at(operation)});
      }
    }
    std::sort(events_.begin(), events_.end(),
              [](const Event& a, const Event& b) { return a.index < b.index; });
  }

  double x(std::int64_t index) const {
    const auto at =
        std::lower_bound(events_.begin(), events_.end(), index,
                         [](const Event& event, std::int64_t i) { return event.index < i; });
    return place(at - events_.begin());
  }

  // An instant between two events stands between them.
  double x(Time time) const {
    const auto after = std::find_if(events_.begin(), events_.end(),
                                    [&](const Event& event) { return event.time > time; });
    if (after == events_.begin()) return sheet_.plot_left;
    if (after == events_.end()) return right_;
    const Event& before = *(after - 1);
    const double share = in_seconds(time - before.time) / in_seconds(after->time - before.time);
    return place(after - events_.begin() - 1) + share * distance();
  }

  // The times of the events, as far as there is room.
  void put_times(std::string& out, double y) const {
    double free_from = 0;
    for (std::size_t i = 0; i < events_.size(); ++i) {
      const double at = place(static_cast<std::ptrdiff_t>(i));
      const std::string words = seconds(events_[i].time);
      const double half = static_cast<double>(words.size()) * 3.2;
      if (at - half < free_from) continue;
      put_text(out, at, y, "tick middle", words);
      free_from = at + half + 8;
    }
  }

  // A dotted line where much more time passed than between most events.
  void put_pauses(std::string& out, double top, double bottom) const {
    constexpr int much = 5;
    std::vector<Duration> gaps;
    for (std::size_t i = 1; i < events_.size(); ++i) {
      gaps.push_back(events_[i].time - events_[i - 1].time);
    }
    if (gaps.size() < 2) return;
    std::vector<Duration> sorted = gaps;
    std::ranges::sort(sorted);
    const Duration usual = std::max(sorted[(sorted.size() - 1) / 2], Duration(1));
    for (std::size_t i = 0; i < gaps.size(); ++i) {
      if (gaps[i] < usual * much) continue;
      const double x = place(static_cast<std::ptrdiff_t>(i)) + distance() / 2;
      put(out, "<line x1='{0:.1f}' x2='{0:.1f}' y1='{1:.1f}' y2='{2:.1f}' class='gap'/>\n", x, top,
          bottom);
    }
  }

  const Sheet& sheet() const { return sheet_; }
  double right() const { return right_; }
  Time first() const { return events_.front().time; }
  Time last() const { return events_.back().time; }

 private:
  struct Event {
    std::int64_t index;
    Time time;
  };
  double distance() const {
    return (right_ - sheet_.plot_left) / static_cast<double>(events_.size() + 1);
  }
  double place(std::ptrdiff_t rank) const {
    return sheet_.plot_left + distance() * static_cast<double>(rank + 1);
  }
  const Sheet& sheet_;
  double right_;
  std::vector<Event> events_;
};

struct FaultLanes {
  std::vector<const FaultRecord*> drawn;  // in the order in which they started
  std::size_t hidden = 0;
};

FaultLanes choose_lanes(const EventScale& scale, const ActiveFaults& faults) {
  FaultLanes lanes;
  for (const ActiveFault& fault : faults) {
    if (!in_force(*fault.record, scale.first(), scale.last())) continue;
    if (lanes.drawn.size() < max_lanes) {
      lanes.drawn.push_back(fault.record);
    } else {
      ++lanes.hidden;
    }
  }
  std::ranges::stable_sort(lanes.drawn, {}, &FaultRecord::started);
  return lanes;
}

// One lane a fault, so that no name stands on another.
void put_lanes(std::string& out, const EventScale& scale, const FaultLanes& lanes, double bottom) {
  double y = 4;
  for (const FaultRecord* drawn : lanes.drawn) {
    const FaultRecord& fault = *drawn;
    const double from = scale.x(fault.started);
    const double to = fault.ended ? scale.x(*fault.ended) : scale.right();
    const std::string css = family_class(fault.family);
    put(out, "<rect x='{:.1f}' y='{:.1f}' width='{:.1f}' height='{:.1f}' class='shade {}'/>\n",
        from, y, std::max(2.0, to - from), bottom - y, css);
    put(out, "<rect x='{:.1f}' y='{:.1f}' width='{:.1f}' height='3' class='band {}'/>\n", from, y,
        std::max(2.0, to - from), css);
    const bool fits_right = from < scale.sheet().width / 2;
    put_text(out, fits_right ? from + 5 : to - 5, y + 14, fits_right ? "note" : "note end",
             fmt::format("#{} {}", fault.id, brief(fault.kind, 40)));
    y += close_lane_height;
  }
  if (lanes.hidden > 0) {
    put_text(out, scale.sheet().plot_left - 8, 16, "note end", counted(lanes.hidden, "more fault"));
  }
}

// Behind the bar where it fits there, else before it, else within. Where it fits nowhere, the
// widest of these places has as much as fits.
void put_label(std::string& out, const Sheet& sheet, double from, double to, double y,
               const std::string& css, const std::string& label) {
  struct Place {
    double room, x;
    const char* anchor;
  };
  const std::array<Place, 3> places = {{{sheet.width - 14 - to, to + 6, ""},
                                        {from - 6 - sheet.plot_left, from - 6, " end"},
                                        {to - from - 12, from + 6, ""}}};
  const double needed = letter * static_cast<double>(label.size());
  const auto* place =
      std::ranges::find_if(places, [&](const Place& one) { return one.room >= needed; });
  if (place == places.end()) place = std::ranges::max_element(places, {}, &Place::room);
  put_text(out, place->x, y, css + place->anchor,
           brief(label, static_cast<std::size_t>(place->room / letter)));
}

void put_bar(std::string& out, const EventScale& scale, const Operation& operation, double y,
             bool is_impossible, const std::string& words) {
  const Sheet& sheet = scale.sheet();
  const double from = scale.x(operation.invoked_at);
  const bool is_open = operation.completed_at == Operation::never;
  const double to = is_open ? scale.right() : scale.x(operation.completed_at);
  const std::string extra = is_impossible ? " impossible" : "";
  put(out, "<a href='#op={0}' data-op='{0}'><title>{1}</title>\n", operation.invoked_at,
      escape_markup(words));
  put(out, "<rect x='0' y='{:.1f}' width='{:.0f}' height='{:.0f}' class='row'/>\n", y, sheet.width,
      row_height);
  put_text(out, sheet.plot_left - 8, y + 18, "label end",
           fmt::format("p{} {}", brief(process_name(operation), sheet.longest_name),
                       brief(operation.node, sheet.longest_name)));
  put(out, "<rect x='{:.1f}' y='{:.1f}' width='{:.1f}' height='17' rx='2' class='bar {}{}'/>\n",
      from, y + 5, std::max(3.0, to - from), to_string(operation.outcome), extra);
  put_label(out, sheet, from, to, y + 18, "value" + extra, brief(words, max_label_size));
  out += "</a>\n";
}

// From below one bar to the next: rows begin ever further to the right and names stand behind their
// bars, so such an arrow crosses no name.
void put_tie(std::string& out, const EventScale& scale, std::span<const Operation> drawn,
             const OrderEdge& tie, double top) {
  const auto row_of = [&](std::int64_t event) {
    return std::ranges::find(drawn, event, &Operation::invoked_at) - drawn.begin();
  };
  const std::ptrdiff_t from = row_of(tie.from), to = row_of(tie.to);
  if (from >= std::ssize(drawn) || to >= std::ssize(drawn) || from >= to) return;
  const auto y_of = [&](std::ptrdiff_t row) { return top + row_height * static_cast<double>(row); };
  const bool is_missed = tie.kind == OrderEdge::Kind::missed_it;
  const bool is_read = tie.kind == OrderEdge::Kind::read_it;
  const double end = scale.x(tie.to) - 1;
  // Side by side where two leave one bar.
  const double begin = std::min(scale.x(tie.from) + (is_missed ? 4 : is_read ? 8 : 12), end - 7);
  const double y = y_of(to) + (is_missed ? 19 : is_read ? 13.5 : 8);
  put(out,
      "<g class='tie {0}'><path d='M{1:.1f} {2:.1f}V{3:.1f}H{4:.1f}'/>"
      "<path class='head' d='M{4:.1f} {3:.1f}l-6 -3.5v7z'/></g>\n",
      is_missed ? "missed"
      : is_read ? "read"
                : "same",
      begin, y_of(from) + 22, y, end);
}

// What the names need behind their bars.
double room_for(std::span<const Operation> drawn, const std::vector<std::string>& words) {
  std::size_t longest = 0;
  for (std::size_t i = 0; i < drawn.size(); ++i) longest = std::max(longest, words[i].size());
  return 15 + letter * static_cast<double>(std::min(longest, max_label_size));
}

std::string drawn_close_up(const Sheet& sheet, std::span<const Operation> operations,
                           std::int64_t impossible, const ActiveFaults* faults,
                           const std::map<std::int64_t, std::string>& labels,
                           std::span<const OrderEdge> ties) {
  if (operations.empty()) return "";
  const std::span<const Operation> drawn = operations.first(std::min(max_rows, operations.size()));
  std::vector<std::string> words;
  for (const Operation& operation : drawn) {
    const auto label = labels.find(operation.invoked_at);
    words.push_back(label == labels.end() ? operation_words(operation) : label->second);
  }
  const double room = ties.empty() ? right_margin : room_for(drawn, words);
  const EventScale scale(drawn, sheet, std::max(sheet.width - room, sheet.width / 2));
  const bool is_timed = has_times(drawn.front());
  const FaultLanes lanes =
      is_timed && faults != nullptr ? choose_lanes(scale, *faults) : FaultLanes();
  const double top = 4 + close_lane_height * static_cast<double>(lanes.drawn.size());
  const double bottom = top + row_height * static_cast<double>(drawn.size());
  std::string out;
  put_lanes(out, scale, lanes, bottom);
  if (is_timed) scale.put_pauses(out, top, bottom);
  double y = top;
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    if (!ties.empty()) put_text(out, 4, y + 18, "label", fmt::format("{}.", i + 1));
    put_bar(out, scale, drawn[i], y, drawn[i].invoked_at == impossible, words[i]);
    y += row_height;
  }
  for (const OrderEdge& tie : ties) put_tie(out, scale, drawn, tie, top);
  if (is_timed) scale.put_times(out, bottom + 14);
  if (drawn.size() < operations.size()) {
    y += 18;
    put_text(out, sheet.plot_left, y + 12, "note",
             fmt::format("... and {} more operations", operations.size() - drawn.size()));
  }
  return fmt::format(
      "<svg class='{}' viewBox='0 0 {:.0f} {:.0f}' role='group' aria-label='the operations that "
      "prove it'>\n{}</svg>\n",
      sheet.css, sheet.width, y + 20, out);
}

}  // namespace

std::string close_up_chart(std::span<const Operation> operations, std::int64_t impossible,
                           const ActiveFaults* faults,
                           const std::map<std::int64_t, std::string>& labels,
                           std::span<const OrderEdge> ties) {
  return drawn_close_up(wide_sheet, operations, impossible, faults, labels, ties);
}

std::string narrow_close_up_chart(std::span<const Operation> operations, std::int64_t impossible,
                                  const ActiveFaults* faults,
                                  const std::map<std::int64_t, std::string>& labels,
                                  std::span<const OrderEdge> ties) {
  return drawn_close_up(narrow_sheet, operations, impossible, faults, labels, ties);
}

}  // namespace faultrig
