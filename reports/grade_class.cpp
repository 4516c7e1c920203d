#include "reports/grade_class.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "checkers/history/shown_text.hpp"
#include "reports/page/frame.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_case = 64'000;

// Spreadsheets take what begins so for a formula, wherever it came from.
std::string csv_field(const std::string& text) {
  std::string field = visible_line(text);
  if (!field.empty() && std::string_view("=+-@").find(field.front()) != std::string_view::npos) {
    field.insert(0, "'");
  }
  if (field.find_first_of("\",") == std::string::npos) return field;
  std::string quoted = "\"";
  for (const char c : field) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
  return quoted + "\"";
}

std::string junit_case(const Grade& grade, const ItemGrade& item) {
  std::string text =
      fmt::format("    <testcase classname=\"{}.{}\" name=\"{}\">\n", escape_markup(grade.lab),
                  escape_markup(grade.submission), escape_markup(item.id));
  const std::string reason = escape_markup(item.reason);
  if (item.status == ItemStatus::lost) {
    text += fmt::format("      <failure type=\"{}\" message=\"{}\">{}</failure>\n",
                        escape_markup(item.finding.empty() ? item.guarantee : item.finding), reason,
                        escape_markup(shortened(explanation_of(item), longest_case)));
  } else if (item.status != ItemStatus::earned) {
    text += fmt::format("      <skipped message=\"{}\"/>\n", reason);
  }
  return text + "    </testcase>\n";
}

// "good", "bad", "odd": what the style of lists calls it.
std::string_view css_of_item(ItemStatus standing) {
  return standing == ItemStatus::earned ? "good" : standing == ItemStatus::lost ? "bad" : "odd";
}

// What nobody has graded has no number, since a 0 looks like lost points.
std::string item_cell(const ItemGrade& item) {
  return fmt::format("<td class='number {}' title='{}'>{}</td>", css_of_item(item.status),
                     escape_markup(item.reason),
                     item.is_graded() ? fmt::format("{}", item.points()) : "?");
}

std::string points_cell(const Grade& grade) {
  const int open = grade.ungraded_points();
  return open == 0
             ? fmt::format("<td class='number'>{}</td>", grade.points())
             : fmt::format("<td class='number odd' title='{} points were not graded'>{} + ?</td>",
                           open, grade.points());
}

std::string class_row(const Grade& grade, std::size_t number) {
  std::string text = fmt::format("<tr data-entry><th scope='row'><a href='#s{}'>{}</a></th>{}",
                                 number, escape_markup(grade.submission), points_cell(grade));
  for (const ItemGrade& item : grade.items) text += item_cell(item);
  return text + "</tr>\n";
}

// With the commands that show why items are ungraded. One is enough if the work was not run at all.
std::vector<std::string> notes_on(const Grade& grade) {
  std::vector<std::string> notes = staff_notes_of(grade);
  const auto waiting = std::ranges::count(grade.items, ItemStatus::waiting, &ItemGrade::status);
  if (waiting > 0) {
    notes.insert(notes.begin(), fmt::format("incomplete: {} of {} items were not graded", waiting,
                                            grade.items.size()));
  }
  for (const ItemGrade& item : grade.items) {
    if (item.is_graded() || item.repeat_with.empty()) continue;
    notes.push_back(
        fmt::format("{}: to see why it is ungraded, run `{}` in the submission's folder", item.id,
                    item.repeat_with));
    if (!grade.refusal.empty()) break;
  }
  return notes;
}

std::string class_chapter(const Grade& grade, std::size_t number) {
  std::string text = fmt::format("<section data-entry id='s{}'><h3>{}</h3>\n<p>{}</p>\n", number,
                                 escape_markup(grade.submission), escape_markup(summary_of(grade)));
  if (!grade.refusal.empty()) text += "<pre>" + escape_markup(grade.refusal) + "</pre>\n";
  for (const ItemGrade& item : grade.items) {
    // What holds for all of them was said above.
    if (item.status != ItemStatus::lost || !grade.refusal.empty()) continue;
    text += fmt::format(
        "<details><summary><span class='bad'>{}: {}{} lost.</span> {}</summary><pre>{}"
        "</pre></details>\n",
        escape_markup(item.title), item.override_points ? "" : "invalid, ",
        counted(static_cast<std::uint64_t>(item.max_points - item.points()), "point"),
        markup_with_code(capital(item.reason)), markup_with_code(explanation_of(item)));
  }
  const std::vector<std::string> notes = notes_on(grade);
  if (!notes.empty()) text += "<p class='odd'>For staff:</p><ul>\n";
  for (const std::string& note : notes) text += "<li>" + escape_markup(note) + "</li>\n";
  return text + (notes.empty() ? "" : "</ul>\n") + "</section>\n";
}

// A mistake that some of the class share.
struct SharedMistake {
  std::string finding, item, says;
  std::vector<std::string> submissions;
  bool has_other_texts = false;  // `says` is that of the first submission
};

// The most frequent first: what a lecture should come back to.
std::vector<SharedMistake> shared_mistakes(const std::vector<Grade>& grades) {
  std::vector<SharedMistake> all;
  for (const Grade& grade : grades) {
    for (const ItemGrade& item : grade.items) {
      if (item.status != ItemStatus::lost || item.finding.empty()) continue;
      auto at = std::ranges::find_if(all, [&](const SharedMistake& one) {
        return one.finding == item.finding && one.item == item.id;
      });
      if (at == all.end()) {
        at = all.insert(at, {item.finding, item.id, item.mistake, {}});
      }
      at->submissions.push_back(grade.submission);
      at->has_other_texts = at->has_other_texts || item.mistake != at->says;
    }
  }
  for (SharedMistake& one : all) {
    if (one.has_other_texts && !one.says.empty())
      one.says = fmt::format("For {}: {}", one.submissions.front(), one.says);
  }
  std::ranges::stable_sort(all, std::greater<>(),
                           [](const SharedMistake& one) { return one.submissions.size(); });
  return all;
}

// One line for what the same people got wrong in several items.
std::string common_findings(const std::vector<Grade>& grades) {
  std::vector<SharedMistake> all;
  for (const SharedMistake& one : shared_mistakes(grades)) {
    const auto same = std::ranges::find_if(all, [&](const SharedMistake& known) {
      return known.finding == one.finding && known.says == one.says &&
             known.submissions == one.submissions;
    });
    if (same == all.end()) {
      all.push_back(one);
    } else {
      same->item += ", " + one.item;
    }
  }
  if (all.empty()) return "";
  std::string text = "<h2>Mistakes, most frequent first</h2><ul>\n";
  for (const SharedMistake& one : all) {
    text += fmt::format("<li><b>{}</b> in {}: {}: {}<br>{}</li>\n", escape_markup(one.finding),
                        escape_markup(one.item), counted(one.submissions.size(), "submission"),
                        escape_markup(fmt::format("{}", fmt::join(one.submissions, ", "))),
                        escape_markup(one.says));
  }
  return text + "</ul>\n";
}

}  // namespace

std::string grades_csv(const std::vector<Grade>& grades) {
  std::string text = "submission,points,most";
  if (!grades.empty()) {
    for (const ItemGrade& item : grades.front().items) text += "," + csv_field(item.id);
  }
  text += ",for_staff,not_judged\r\n";
  for (const Grade& grade : grades) {
    const std::string total = grade.ungraded_points() == 0 ? std::to_string(grade.points()) : "";
    text += fmt::format("{},{},{}", csv_field(grade.submission), total, grade.max_points());
    for (const ItemGrade& item : grade.items) {
      text += "," + (item.is_graded() ? std::to_string(item.points()) : "");
    }
    text +=
        fmt::format(",{},{}\r\n", csv_field(fmt::format("{}", fmt::join(notes_on(grade), "; "))),
                    grade.ungraded_points());
  }
  return text;
}

std::string mistakes_csv(const std::vector<Grade>& grades) {
  std::string text = "item,finding,count,submissions,says\r\n";
  for (const SharedMistake& one : shared_mistakes(grades)) {
    text += fmt::format(
        "{},{},{},{},{}\r\n", csv_field(one.item), csv_field(one.finding), one.submissions.size(),
        csv_field(fmt::format("{}", fmt::join(one.submissions, " "))), csv_field(one.says));
  }
  return text;
}

std::string grades_junit(const std::vector<Grade>& grades) {
  std::string text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"grades\">\n";
  for (const Grade& grade : grades) {
    std::size_t failures = 0, skipped = 0;
    std::string cases;
    for (const ItemGrade& item : grade.items) {
      cases += junit_case(grade, item);
      failures += item.status == ItemStatus::lost ? 1 : 0;
      skipped += item.status == ItemStatus::lost || item.status == ItemStatus::earned ? 0 : 1;
    }
    text += fmt::format(
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"0\" skipped=\"{}\" "
        "time=\"{:.3f}\">\n{}  </testsuite>\n",
        escape_markup(grade.submission), grade.items.size(), failures, skipped, grade.seconds,
        cases);
  }
  return text + "</testsuites>\n";
}

std::string grades_html(const std::vector<Grade>& grades) {
  const std::string lab = grades.empty() ? "grades" : grades.front().lab;
  const auto has_all = [](const Grade& grade) { return grade.points() == grade.max_points(); };
  const auto full = static_cast<std::uint64_t>(std::ranges::count_if(grades, has_all));
  const std::string banner = page_banner(
      "neutral", "GRADES", lab,
      fmt::format("{}, {} with full points", counted(grades.size(), "submission"), full));
  std::string text =
      "<div class='scroll'><table><thead><tr><th>submission</th><th class='number'>points</th>";
  if (!grades.empty()) {
    for (const ItemGrade& item : grades.front().items) {
      text += fmt::format("<th class='number' title='{}'>{} ({})</th>", escape_markup(item.title),
                          escape_markup(item.id), item.max_points);
    }
  }
  text += "</tr></thead><tbody>\n";
  for (std::size_t i = 0; i < grades.size(); ++i) text += class_row(grades[i], i);
  text += "</tbody></table></div>\n" + common_findings(grades);
  if (!grades.empty()) text += "<h2>Submissions</h2>\n";
  for (std::size_t i = 0; i < grades.size(); ++i) text += class_chapter(grades[i], i);
  return list_page(lab, "", banner, text);
}

}  // namespace faultrig
