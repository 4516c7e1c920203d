#include "live/clients/filtered_tables.hpp"

#include <algorithm>
#include <cctype>

#include "checkers/strings.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {
namespace {

constexpr std::string_view separators = " \t\r\n(),;";

bool is_sql_name(std::string_view token) {
  return (std::isalpha(static_cast<unsigned char>(token[0])) != 0 || token[0] == '_' ||
          token[0] == '"' || token[0] == '`') &&
         !strings::contains(token, "'");
}

}  // namespace

SqlDialect dialect_by_quotes(std::string_view sql) {
  return strings::contains(sql, "`") ? SqlDialect::mysql : SqlDialect::postgres;
}

std::vector<std::string> named_tables(std::string_view sql) {
  constexpr std::string_view later_clauses[] = {"where",  "group",  "having", "order",
                                                "limit",  "union",  "except", "intersect",
                                                "window", "select", ";"};
  const std::vector<std::string_view> tokens = sql_tokens(sql, dialect_by_quotes(sql));
  std::vector<std::string> tables;
  std::vector<bool> is_in_from = {false};  // for each open parenthesis
  bool expects_table = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const std::string word = strings::lower_case(tokens[i]);
    if (word == " ") continue;
    if (word == "(") {  // it may enclose joins
      is_in_from.push_back(expects_table);
      continue;
    }
    if (word == ")" && is_in_from.size() > 1) is_in_from.pop_back();
    if (word == "from") is_in_from.back() = true;
    if (strings::is_among(word, later_clauses)) is_in_from.back() = false;
    if (expects_table && is_sql_name(word) && word != "select" && word != "lateral") {
      std::string name(tokens[i]);
      for (; i + 2 < tokens.size() && tokens[i + 1] == "." && is_sql_name(tokens[i + 2]); i += 2)
        name.append(".").append(tokens[i + 2]);
      if (std::ranges::count(tables, name) == 0) tables.push_back(std::move(name));
    }
    expects_table = word == "from" || word == "join" || (word == "," && is_in_from.back());
  }
  return tables;
}

std::vector<std::string> filtered_tables(std::string_view sql) {
  constexpr std::string_view conditions[] = {"where", "having", "join", "except"};
  for (const std::string_view word : strings::words(sql, separators)) {
    if (strings::is_among(strings::lower_case(word), conditions)) return named_tables(sql);
  }
  return {};
}

}  // namespace faultrig::live
