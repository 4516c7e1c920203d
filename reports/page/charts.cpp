// The charts of lost elements and of bank totals (chart.hpp).
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "reports/chart.hpp"
#include "reports/page/chart_parts.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// In units of the drawing, which is as wide as half a page.
constexpr double sheet_width = 620;
constexpr double row_from = 70;
constexpr double row_to = sheet_width - 84;
constexpr double row_step = 30;
constexpr double bar_top = 6, bar_height = 20;
constexpr int slots = 180;  // columns in which operations are one mark
constexpr std::size_t max_shown = 12;

std::string answerer(const Operation& operation) {
  return operation.node.empty() ? "p" + process_name(operation) : operation.node;
}

// What went in and is nowhere in the end: missing in the last answers of all nodes that were asked
// in the end ("final" reads, else the last read), or never taken out.
std::set<std::int64_t> lost_in(std::span<const Operation> operations) {
  struct Content {
    std::vector<const Operation*> added;
    std::vector<const Operation*> reads;
    std::set<Value> taken;
  };
  std::map<std::optional<Value>, Content> objects;
  for (const Operation& operation : operations) {
    if (operation.outcome != Outcome::ok) continue;
    Content& content = objects[operation.key];
    if (operation.f == "add" || operation.f == "enqueue") content.added.push_back(&operation);
    if (operation.f == "dequeue") content.taken.insert(operation.output);
    if (operation.f == "drain" && operation.output.is_list()) {
      content.taken.insert(operation.output.as_list().begin(), operation.output.as_list().end());
    }
    if (operation.f != "read" || !operation.output.is_list()) continue;
    const bool is_final = operation.input == Value("final");
    const bool was_final = !content.reads.empty() && content.reads.back()->input == Value("final");
    if (!is_final && was_final) continue;
    if (!(is_final && was_final)) content.reads.clear();  // only the last one counts
    content.reads.push_back(&operation);
  }
  std::set<std::int64_t> lost;
  for (const auto& [key, content] : objects) {
    std::vector<std::set<Value>> seen;
    for (const Operation* read : content.reads) {
      const Value::List& list = read->output.as_list();
      seen.emplace_back(list.begin(), list.end());
    }
    std::set<Value> counted;  // the copies of a request are one element
    for (const Operation* added : content.added) {
      const bool is_queue = added->f == "enqueue";
      const bool is_missing =
          !seen.empty() && std::ranges::none_of(seen, [&](const std::set<Value>& all) {
            return all.contains(added->input);
          });
      if (is_queue ? !content.taken.contains(added->input)
                   : is_missing && counted.insert(added->input).second) {
        lost.insert(added->invoked_at);
      }
    }
  }
  return lost;
}

struct Slot {
  std::uint64_t kept = 0;
  std::uint64_t lost = 0;
  std::int64_t first_lost = 0;  // event of its invocation
};

struct ToldStep {
  Time at;
  std::size_t number = 0;
  std::int64_t event = 0;
};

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

std::string lost_chart(std::span<const Operation> operations, const RunRecord* record,
                       const StepNumbers& steps) {
  const std::set<std::int64_t> is_lost = lost_in(operations);
  std::set<std::string> kinds;
  Time last{1};
  for (const Operation& operation : operations) {
    last = std::max(last, ended_at(operation));
    if (is_lost.contains(operation.invoked_at)) kinds.insert(operation.f);
  }
  std::map<std::string, std::map<int, Slot>> rows;
  std::map<std::string, std::uint64_t> lost_by;
  std::map<std::string, std::vector<ToldStep>> told;
  for (const Operation& operation : operations) {
    if (const auto step = steps.find(operation.invoked_at); step != steps.end()) {
      told[answerer(operation)].push_back({ended_at(operation), step->second, step->first});
    }
    if (operation.outcome != Outcome::ok || !kinds.contains(operation.f)) continue;
    const double share = std::clamp(in_seconds(ended_at(operation)) / in_seconds(last), 0.0, 1.0);
    const std::string who = answerer(operation);
    Slot& slot = rows[who][static_cast<int>(share * (slots - 1))];
    const bool is_gone = is_lost.contains(operation.invoked_at);
    if (is_gone && slot.lost == 0) slot.first_lost = operation.invoked_at;
    ++(is_gone ? slot.lost : slot.kept);
    if (is_gone) ++lost_by[who];
  }
  if (lost_by.empty()) return "";
  for (const auto& [who, marks] : told) rows[who];
  // A node that lost nothing gives way where there are too many.
  if (rows.size() > max_shown) {
    std::erase_if(rows, [&](const auto& row) {
      return !lost_by.contains(row.first) && !told.contains(row.first);
    });
  }
  const std::size_t hidden = rows.size() > max_shown ? rows.size() - max_shown : 0;
  const double top = record == nullptr || record->faults.empty() ? 0 : strip_height;
  const double bottom = top + row_step * static_cast<double>(rows.size() - hidden);
  const Plot plot{row_from, row_to, bottom, last};
  std::string out;
  put_fault_strip(out, plot, record);
  double y = top;
  for (const auto& [who, marks] : rows) {
    if (y >= bottom) break;
    put_text(out, row_from - 8, y + bar_top + 14, "label end", who);
    const auto lost = lost_by.find(who);
    if (lost != lost_by.end()) {
      put_text(out, row_to + 8, y + bar_top + 14, "label impossible",
               fmt::format("{} lost", lost->second));
    }
    for (const auto& [place, slot] : marks) {
      const double all = static_cast<double>(slot.kept + slot.lost);
      const double gone = bar_height * static_cast<double>(slot.lost) / all;
      const double x = row_from + (row_to - row_from) * static_cast<double>(place) / slots;
      // What is lost stands above the line and is wider, so that it is seen without its colour.
      if (slot.kept > 0) {
        put(out, "<rect x='{:.1f}' y='{:.1f}' width='1.6' height='{:.1f}' class='kept'/>\n", x,
            y + bar_top + gone, bar_height - gone);
      }
      if (slot.lost == 0) continue;
      put(out,
          "<a href='#op={0}' data-op='{0}' data-mark='{1}' tabindex='-1'><title>{2} of {3} that "
          "{4} acknowledged here are lost</title><rect x='{5:.1f}' y='{6:.1f}' width='3.2' "
          "height='{7:.1f}' class='gone'/></a>\n",
          slot.first_lost, lost_marks, slot.lost, slot.kept + slot.lost, escape_markup(who),
          x - 0.8, y + bar_top - 3, std::max(3.0, gone) + 3);
    }
    std::vector<StepMark> numbers;
    for (const ToldStep& step : told[who]) {
      numbers.push_back({plot.x(step.at), y + bar_top + bar_height / 2, step.number, step.event});
    }
    put_steps(out, std::move(numbers), row_from, row_to - 2);
    y += row_step;
  }
  put_text(out, row_from, bottom + 14, "tick", "0 s");
  put_text(out, row_to, bottom + 14, "tick end", seconds(last));
  put_text(out, (row_from + row_to) / 2, bottom + 14, "tick middle",
           "time of acknowledgment; lost elements are red and taller");
  return fmt::format(
      "<svg viewBox='0 0 {:.0f} {:.0f}' role='group' aria-label='acknowledged and lost elements, "
      "by who acknowledged them'>\n"
      "{}</svg>\n",
      sheet_width, bottom + 22, out);
}

std::string versions_chart(std::span<const Operation> operations) {
  struct Version {
    const Operation* write = nullptr;
    std::vector<const Operation*> reads;
  };
  std::map<Value, Version> versions;
  for (const Operation& operation : operations) {
    if (operation.f == "read") versions[operation.output].reads.push_back(&operation);
  }
  if (versions.size() < 2) return "";
  for (const Operation& operation : operations) {
    if (operation.f == "read") continue;
    for (auto& [value, version] : versions) {
      const bool shows_it = value == operation.input ||
                            (value.is_list() && !value.as_list().empty() &&
                             (value.as_list().back() == operation.input)) ||
                            (operation.input.is_list() && !operation.input.as_list().empty() &&
                             operation.input.as_list().back() == value);
      if (shows_it) version.write = &operation;
    }
  }
  constexpr double made_at = 210, shown_from = 330;
  constexpr double step = 46;
  std::string out;
  double y = 24;
  for (const auto& [value, version] : versions) {
    const double middle = y;
    if (version.write != nullptr) {
      put(out, "<a href='#op={0}' data-op='{0}'>\n", version.write->invoked_at);
      put_text(out, made_at - 14, middle - 2, "label end",
               brief(operation_words(*version.write), 30));
      put_text(out, made_at - 14, middle + 12, "note end",
               answerer(*version.write) + ", " + seconds(ended_at(*version.write)));
      out += "</a>\n";
    } else {
      put_text(out, made_at - 14, middle + 4, "note end", "earlier state");
    }
    put(out, "<circle cx='{:.1f}' cy='{:.1f}' r='5' class='mark'/>\n", made_at, middle);
    put(out, "<line x1='{:.1f}' x2='{:.1f}' y1='{:.1f}' y2='{:.1f}' class='version'/>\n",
        made_at + 5, shown_from, middle, middle);
    std::vector<std::string> who;
    for (const Operation* read : version.reads) who.push_back(answerer(*read));
    std::ranges::sort(who);
    who.erase(std::unique(who.begin(), who.end()), who.end());
    put(out, "<a href='#op={0}' data-op='{0}'>\n", version.reads.front()->invoked_at);
    put_text(out, shown_from + 10, middle + 4, "value",
             brief(fmt::format("{} {} {}", listed(who), who.size() == 1 ? "shows" : "show",
                               value_words(value)),
                   38));
    out += "</a>\n";
    y += step;
    if (&value != &versions.rbegin()->first) {
      put_text(out, (made_at + shown_from) / 2, y - step / 2 + 4, "label middle impossible",
               "\u2260");
    }
  }
  return fmt::format(
      "<svg viewBox='0 0 {:.0f} {:.0f}' role='group' aria-label='versions that never converged'>\n"
      "{}</svg>\n",
      sheet_width, y - step + 24, out);
}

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
