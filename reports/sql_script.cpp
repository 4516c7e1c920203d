#include "reports/sql_script.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using StatementKind = ReplayedStatement::Kind;

// By transaction. Those that the explanation cites have the numbers that it gives them.
std::vector<std::string> session_names(const SqlReproduction& found) {
  using Role = ScheduledTransaction::Role;
  std::vector<std::string> names(found.schedule.transactions.size());
  int count = 0;
  for (const Operation& operation : found.anomaly.operations) {
    names.at(static_cast<std::size_t>(operation.process)) = fmt::format("T{}", ++count);
  }
  for (const ReplayedStatement& statement : found.play.statements) {
    std::string& name = names.at(statement.transaction);
    const Role role = found.schedule.transactions[statement.transaction].role;
    if (!name.empty()) continue;
    name = role == Role::setup   ? "setup"
           : role == Role::check ? "check"
                                 : fmt::format("T{}", ++count);
  }
  return names;
}

bool uses_several_nodes(const SqlSchedule& schedule) {
  return std::ranges::any_of(schedule.transactions, [&](const ScheduledTransaction& each) {
    return each.node != schedule.transactions.front().node;
  });
}

// What is wrong and on which server, with `mark` before each line.
std::string script_preface(const SqlReproduction& found, const SqlSetup& setup,
                           const std::string& mark) {
  const auto paragraph = [&](const std::string& text) {
    return wrapped(visible_line(text), mark + " ");
  };
  std::string text =
      paragraph(fmt::format("{} at {}", anomaly_title(found.anomaly),
                            setup.isolation.empty() ? "the default isolation level"
                                                    : "isolation level " + setup.isolation));
  if (!setup.server.empty()) text += paragraph("Server: " + setup.server);
  if (!found.play.settings.empty()) {
    text += paragraph(fmt::format("Settings: {}", fmt::join(found.play.settings, ", ")));
  }
  text += paragraph(fmt::format("These statements showed it in {} of {} tries.", found.failures,
                                found.repetitions));
  text += fmt::format("{0}\n{0} Why the results are wrong:\n", mark);
  for (const Sentence& sentence : explain_isolation_anomaly(found.anomaly)) {
    text +=
        mark + "   " + wrapped(visible_line(sentence.text), mark + "     ").substr(mark.size() + 5);
  }
  text += paragraph(fmt::format("The consistency model {} forbids this, as do all stronger ones.",
                                found.anomaly.forbidden));
  const std::vector<std::string> names = session_names(found);
  std::vector<std::string> bystanders, nodes;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto& cited = found.anomaly.operations;
    const bool is_cited =
        std::ranges::count(cited, static_cast<ProcessId>(i), &Operation::process) > 0;
    if (!is_cited && names[i].starts_with('T')) bystanders.push_back(names[i]);
    nodes.push_back(fmt::format("{} to {}", names[i], found.schedule.transactions[i].node));
  }
  if (!bystanders.empty()) {
    text += paragraph(fmt::format("It did not appear without {}.", listed(bystanders)));
  }
  if (uses_several_nodes(found.schedule)) text += paragraph("Connect " + listed(nodes) + ".");
  return text;
}

std::string drop_statement(const SqlReplayResult& play) {
  return fmt::format("DROP TABLE IF EXISTS {}", fmt::join(play.tables, ", "));
}

std::string bash_string(std::string_view text) {
  const bool is_plain = text.find_first_of("\"$`\\!") == std::string_view::npos;
  if (is_plain) return fmt::format("\"{}\"", text);
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

constexpr std::string_view shell_script_functions = R"sh(
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap '' PIPE
declare -A input output

# send SESSION SQL: sets $got to the response. Each session is one client process.
send() {
  local fd line more=OPTIONS_${node[$1]:-}
  if [ -z "${input[$1]:-}" ]; then
    mkfifo "$folder/$1.in" "$folder/$1.out"
    # shellcheck disable=SC2086
    "${client[@]}" ${!more:-} <"$folder/$1.in" >"$folder/$1.out" 2>&1 &
    exec {fd}>"$folder/$1.in"; input[$1]=$fd
    exec {fd}<"$folder/$1.out"; output[$1]=$fd
  fi
  printf '%s;\n%s\n' "$2" "$marker" 2>/dev/null 1>&"${input[$1]}"
  got=
  while true; do
    read -r -t 10 -u "${output[$1]}" line
    case $? in
      0) ;;
      1) echo "$1 has no connection: $got"; exit 2 ;;
      *) echo "Not reproduced: $1 is blocked in $2"; exit 0 ;;
    esac
    [ "$line" != end-of-response ] || break
    got+=${got:+; }${line//$'\t'/|}
  done
}

prepare() {
  send tables "$1"
  [[ $got != *ERROR* ]] || { echo "$1: $got"; exit 2; }
}

# step SESSION SQL [RESPONSE]: without RESPONSE, anything but an error is as expected.
step() {
  send "$1" "$2"
  printf '%-5s %s;\n' "$1" "$2"
  [ $# -lt 3 ] && [[ $got != *ERROR* ]] && return
  echo "        -> ${got:-no rows}"
  if [ $# -eq 3 ] && { [ "$got" = "$3" ] || [[ $3 = ERROR && $got = *ERROR* ]]; }; then return; fi
  # A correct server may reject a statement because of the other sessions, but for no other reason.
  local conflict='ERROR(:  | [0-9]+ \()(40...|23...|21000|55P03)|ERROR (1020|1180|1205) '
  if [[ $got = *ERROR* && ! $got =~ $conflict ]]; then
    echo "Cannot run: this error is not a conflict between transactions."
    exit 2
  fi
  echo "Not reproduced: this response differs from the one in the anomaly."
  exit 0
}

)sh";

std::string shell_step(const ReplayedStatement& statement, const std::string& session,
                       bool is_postgres) {
  std::string text = statement.text, expected;
  if (statement.kind == StatementKind::query) {
    expected = fmt::format("{}", fmt::join(statement.rows, "; "));
  } else if (statement.kind == StatementKind::update && is_postgres) {
    expected = fmt::format("{} {}", text.substr(0, text.find(' ')), statement.changed);
  } else if (statement.kind == StatementKind::update) {
    text += "; SELECT ROW_COUNT()";
    expected = std::to_string(statement.changed);
  } else if (statement.kind == StatementKind::error) {
    expected = "ERROR";
  }
  return fmt::format("step {} {}{}\n", session, bash_string(text),
                     statement.kind == StatementKind::other ? "" : " " + bash_string(expected));
}

}  // namespace

std::string sql_script(const SqlReproduction& found, const SqlSetup& setup) {
  std::string text = script_preface(found, setup, "--");
  text += "--\n-- Open one connection for each session, and send the statements in this order.\n\n";
  text += drop_statement(found.play) + ";\n";
  for (const std::string& statement : found.play.schema) text += statement + ";\n";
  const std::vector<std::string> names = session_names(found);
  std::string_view current;
  for (const ReplayedStatement& statement : found.play.statements) {
    const std::string& session = names[statement.transaction];
    if (std::exchange(current, session) != session)
      text += fmt::format("\n-- Session {}\n", session);
    text += statement.text + ";";
    if (statement.kind != StatementKind::other) {
      const bool has_rows = statement.kind == StatementKind::query;
      text += fmt::format("  -- {}{}", has_rows ? "returns " : "", visible_line(statement.result));
    }
    text += "\n";
  }
  return text;
}

std::string sql_shell_script(const SqlReproduction& found, const SqlSetup& setup) {
  const bool is_postgres = setup.protocol == "postgres";
  std::string text = "#!/usr/bin/env bash\n" + script_preface(found, setup, "#");
  text += fmt::format(
      "#\n# Arguments go to {}, for example: {}\n"
      "# It exits with 1 if the anomaly appears, with 0 if it does not, and with 2 if it cannot "
      "run.\n",
      is_postgres ? "psql" : "mysql",
      is_postgres ? "-h 127.0.0.1 -U postgres" : "-h 127.0.0.1 -u root test");
  const std::vector<std::string> names = session_names(found);
  std::vector<std::string> nodes;
  if (uses_several_nodes(found.schedule)) {
    text += "# The variables OPTIONS_n1, OPTIONS_n2 ... hold further arguments for each node.\n";
    nodes.push_back("[tables]=" + bash_string(found.schedule.transactions.front().node));
    for (std::size_t i = 0; i < names.size(); ++i) {
      nodes.push_back(
          fmt::format("[{}]={}", names[i], bash_string(found.schedule.transactions[i].node)));
    }
  }
  text +=
      is_postgres
          ? "client=(psql --no-psqlrc --no-align --tuples-only --set VERBOSITY=verbose \"$@\")\n"
            "marker='\\echo end-of-response'\n"
          : "client=(mysql \"$@\" --batch --force --unbuffered --skip-column-names)\n"
            "marker=\"SELECT 'end-of-response';\"\n";
  text += fmt::format("declare -A node=({})\n{}", fmt::join(nodes, " "), shell_script_functions);
  text += fmt::format("prepare {}\n", bash_string(drop_statement(found.play)));
  for (const std::string& statement : found.play.schema) {
    text += fmt::format("prepare {}\n", bash_string(statement));
  }
  for (const ReplayedStatement& statement : found.play.statements) {
    text += shell_step(statement, names[statement.transaction], is_postgres);
  }
  return text + fmt::format("echo {}\nexit 1\n",
                            bash_string("Reproduced: " + anomaly_title(found.anomaly)));
}

std::string isolation_tester_spec(const SqlReproduction& found, const SqlSetup& setup) {
  std::string text = script_preface(found, setup, "#") + "\nsetup\n{\n";
  for (const std::string& statement : found.play.schema) text += fmt::format("  {};\n", statement);
  text += fmt::format("}}\n\nteardown\n{{\n  {};\n}}\n", drop_statement(found.play));
  const std::vector<std::string> names = session_names(found);
  std::map<std::string, std::vector<std::string>> steps;  // by session
  std::string permutation;
  for (const ReplayedStatement& statement : found.play.statements) {
    const std::string& session = names[statement.transaction];
    const std::string name = fmt::format("\"{}_{}\"", session, steps[session].size() + 1);
    const std::string remark =
        statement.kind == StatementKind::other
            ? ""
            : fmt::format("# in the anomaly: {}\n", visible_line(statement.result));
    steps[session].push_back(fmt::format("{}step {} {{ {}; }}\n", remark, name, statement.text));
    permutation += " " + name;
  }
  for (const auto& [session, lines] : steps) {
    text += fmt::format("\nsession \"{}\"\n{}", session, fmt::join(lines, ""));
  }
  return fmt::format("{}\npermutation{}\n", text, permutation);
}

}  // namespace faultrig
