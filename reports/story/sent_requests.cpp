#include "reports/story/sent_requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>

#include "checkers/history/shown_text.hpp"
#include "harness/transcript.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_quoted_operations = 12, max_quoted_requests = 120, max_quoted_text = 420;

struct QuotedRequest {
  std::string sender;
  SentRequest sent;

  std::string time() const {
    return fmt::format("{:.4f}", std::chrono::duration<double>(sent.sent).count());
  }
  std::string response() const {
    if (!sent.answered) return "no response";
    const std::chrono::duration<double, std::milli> latency = *sent.answered - sent.sent;
    return fmt::format("{} ({:.1f} ms)", shown(sent.response, max_quoted_text), latency.count());
  }
};

// In the order in which they were sent.
std::vector<QuotedRequest> quoted_requests(const Report& report, const Chapter& chapter) {
  if (report.transcript == nullptr || chapter.validity != Validity::invalid) return {};
  std::vector<QuotedRequest> quoted;
  for (std::size_t i = 0; i < std::min(chapter.operations.size(), max_quoted_operations); ++i) {
    const Operation& operation = chapter.operations[i];
    std::string sender = chapter.label_prefix.empty()
                             ? "process " + process_name(operation)
                             : fmt::format("{}{}", chapter.label_prefix, i + 1);
    if (report.record != nullptr && report.record->nodes.size() > 1)
      sender += " on " + operation.node;
    for (SentRequest& sent : report.transcript->requests_of(operation.invoked_at)) {
      quoted.push_back({sender, std::move(sent)});
    }
  }
  std::ranges::stable_sort(quoted, {}, [](const QuotedRequest& each) { return each.sent.sent; });
  return quoted;
}

std::vector<std::string> sql_facts(const SqlSetup& sql) {
  if (sql.protocol.empty()) return {};
  std::vector<std::string> facts;
  if (!sql.server.empty()) facts.push_back("Server: " + shown(sql.server));
  facts.push_back("Isolation level: " +
                  (sql.isolation.empty() ? "the server's default" : shown(sql.isolation)));
  std::vector<std::string> forms;
  for (const std::string& form : sql.forms) {
    forms.push_back(shown(form) + (sql.dropped.contains(form) ? " (unsupported, dropped)" : ""));
  }
  if (!forms.empty()) facts.push_back(fmt::format("SQL forms: {}", fmt::join(forms, ", ")));
  if (sql.schema_changes > 0)
    facts.push_back(fmt::format("Schema changes: {}", sql.schema_changes));
  return facts;
}

// Shortens the list, and says what was left out.
std::string omitted_requests(const Chapter& chapter, std::vector<QuotedRequest>& quoted) {
  if (quoted.size() <= max_quoted_requests && chapter.operations.size() <= max_quoted_operations) {
    return "";
  }
  quoted.resize(std::min(quoted.size(), max_quoted_requests));
  return fmt::format("The others are in {}.", transcript_file);
}

}  // namespace

std::string sent_requests_text(const Report& report, const Chapter& chapter) {
  std::vector<QuotedRequest> quoted = quoted_requests(report, chapter);
  if (quoted.empty()) return "";
  const std::string omitted = omitted_requests(chapter, quoted);
  const SqlSetup& sql = report.transcript->sql();
  std::string text = "\nWhat the clients sent\n";
  for (const std::string& fact : sql_facts(sql)) text += wrapped(fact, "  ");
  for (const std::string& statement : sql.schema) text += fmt::format("  {};\n", shown(statement));
  if (!sql.protocol.empty()) text += "\n";
  for (const QuotedRequest& each : quoted) {
    const std::string start = fmt::format("  {:>8} s  {}  ", each.time(), each.sender);
    const std::string request = shown(each.sent.request, max_quoted_text);
    const bool is_short = start.size() + request.size() + each.response().size() < 94;
    text += fmt::format("{}{}{}  -> {}\n", start, request,
                        is_short ? "" : "\n" + std::string(start.size(), ' '), each.response());
  }
  return omitted.empty() ? text : text + wrapped(omitted, "  ");
}

std::string sent_requests_html(const Report& report, const Chapter& chapter) {
  std::vector<QuotedRequest> quoted = quoted_requests(report, chapter);
  if (quoted.empty()) return "";
  const std::string omitted = omitted_requests(chapter, quoted);
  const SqlSetup& sql = report.transcript->sql();
  std::string html;
  for (const auto& [name, script] : report.transcript->scripts) {
    if (chapter.cycles.empty()) break;
    html += fmt::format(
        "<details{}><summary>A minimal script: {}</summary><pre tabindex='0'>{}</pre></details>\n",
        name == chapter.cycles.front().name + ".sql" || report.transcript->scripts.size() == 1
            ? " open"
            : "",
        escape_markup(name), escape_markup(script));
  }
  html += "<div class='part'><h3>What the clients sent</h3>\n";
  if (!sql.protocol.empty()) {
    html += "<ul>";
    for (const std::string& fact : sql_facts(sql))
      html += fmt::format("<li>{}</li>", escape_markup(fact));
    html += fmt::format("</ul>\n<pre tabindex='0'>{}</pre>\n",
                        escape_markup(fmt::format("{};", fmt::join(sql.schema, ";\n"))));
  }
  html +=
      "<div class='scroll' tabindex='0'><table><tr><th class='number'>sent at (s)</th>"
      "<th class='number'>by</th>"
      "<th>request</th><th>response</th></tr>\n";
  for (const QuotedRequest& each : quoted) {
    html += fmt::format(
        "<tr><td class='number'>{}</td><td class='number'>{}</td><td class='mono'>{}</td>"
        "<td class='mono'>{}</td></tr>\n",
        each.time(), escape_markup(each.sender),
        escape_markup(shown(each.sent.request, max_quoted_text)), escape_markup(each.response()));
  }
  return fmt::format("{}</table></div>\n{}</div>\n", html,
                     omitted.empty() ? "" : "<p>" + omitted + "</p>");
}

}  // namespace faultrig
