#include "live/clients/sql_parameters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>
#include <vector>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

bool is_sql_letter(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || byte >= 0x80;
}

std::size_t length_through(std::string_view text, std::string_view end, std::size_t from) {
  const std::size_t at = text.find(end, from);
  return at == text.npos ? text.size() : at + end.size();
}

// The text begins with its quote.
std::size_t quoted_length(std::string_view text, bool has_escapes) {
  for (std::size_t at = 1; at < text.size(); ++at) {
    const bool is_doubled = at + 1 < text.size() && text[at] == text[0] && text[at + 1] == text[0];
    if (is_doubled || (has_escapes && text[at] == '\\')) {
      ++at;
    } else if (text[at] == text[0]) {
      return at + 1;
    }
  }
  return text.size();
}

// 0 if the text does not begin with a comment. Only PostgreSQL's comments nest.
std::size_t comment_length(std::string_view text, SqlDialect dialect) {
  const bool is_mysql = dialect == SqlDialect::mysql;
  const bool has_dashes =
      text.starts_with("--") && (!is_mysql || text.size() == 2 || text[2] <= ' ');
  if (has_dashes || (is_mysql && text.starts_with('#'))) return length_through(text, "\n", 1);
  if (!text.starts_with("/*")) return 0;
  if (is_mysql) return length_through(text, "*/", 2);
  std::size_t at = 2;
  for (int depth = 1; depth > 0 && at < text.size();) {
    const int step = text.substr(at).starts_with("/*") ? 1 : text.substr(at, 2) == "*/" ? -1 : 0;
    depth += step;
    at += step == 0 ? 1 : 2;
  }
  return at;
}

// The length of the word, string or other character with which the text begins.
std::size_t token_length(std::string_view text, SqlDialect dialect) {
  const bool is_mysql = dialect == SqlDialect::mysql;
  if (text[0] == '\'' || text[0] == '"') return quoted_length(text, is_mysql);
  if (text[0] == '`' && is_mysql) return quoted_length(text, false);
  if (!is_mysql && (text.starts_with("E'") || text.starts_with("e'"))) {
    return 1 + quoted_length(text.substr(1), true);
  }
  if (!is_sql_letter(text[0]) && text[0] != '$') return 1;
  std::size_t end = 1;
  while (end < text.size() && (is_sql_letter(text[end]) || (text[0] != '$' && text[end] == '$'))) {
    ++end;
  }
  const bool is_tag = !is_mysql && text[0] == '$' && text.substr(end).starts_with('$') &&
                      std::isdigit(static_cast<unsigned char>(text[1])) == 0;
  return is_tag ? length_through(text, text.substr(0, end + 1), end + 1) : end;
}

std::string sql_literal(const Value& value,
                        const std::function<std::string(std::string_view)>& quote) {
  const std::string text = value.is_string() ? value.as_string() : value.to_string();
  if (text.find('\0') != text.npos) throw std::invalid_argument("a parameter has a zero byte");
  if (value.is_string() || value.is_list() || value.is_map()) return quote(text);
  return text.starts_with('-') ? "(" + text + ")" : text;  // 1-$1 must not begin a comment
}

}  // namespace

std::string bind_parameters(std::string_view sql, const Value::List& parameters, SqlDialect dialect,
                            const std::function<std::string(std::string_view)>& quote) {
  if (sql.find('\0') != sql.npos) throw std::invalid_argument("the statement has a zero byte");
  std::string bound;
  std::vector<bool> is_used(parameters.size());
  while (!sql.empty()) {
    const std::size_t comment = comment_length(sql, dialect);
    const std::string_view token =
        sql.substr(0, comment > 0 ? comment : token_length(sql, dialect));
    sql.remove_prefix(token.size());
    const auto number = token[0] == '$' ? whole<std::size_t>(token.substr(1)) : std::nullopt;
    if (!number) {
      bound += token;
      continue;
    }
    if (*number == 0 || *number > parameters.size()) {
      throw std::invalid_argument(fmt::format("there is no value for {}", token));
    }
    is_used[*number - 1] = true;
    bound += fmt::format(" {} ", sql_literal(parameters[*number - 1], quote));
  }
  const auto unused = std::find(is_used.begin(), is_used.end(), false);
  if (unused != is_used.end()) {
    throw UnusedParameter(static_cast<std::size_t>(unused - is_used.begin()));
  }
  return bound;
}

std::vector<std::string_view> sql_tokens(std::string_view sql, SqlDialect dialect) {
  std::vector<std::string_view> tokens;
  while (!sql.empty()) {
    const std::size_t comment = comment_length(sql, dialect);
    const std::string_view token =
        sql.substr(0, comment > 0 ? comment : token_length(sql, dialect));
    sql.remove_prefix(token.size());
    const bool is_blank = comment > 0 || std::isspace(static_cast<unsigned char>(token[0])) != 0;
    tokens.push_back(is_blank ? " " : token);
  }
  return tokens;
}

std::size_t find_keyword(std::string_view sql, std::string_view word) {
  const std::vector<std::string_view> tokens = sql_tokens(sql, SqlDialect::postgres);
  const auto found = std::ranges::find(tokens, word);
  return found == tokens.end() ? sql.npos : static_cast<std::size_t>(found->data() - sql.data());
}

std::vector<std::string> split_statements(std::string_view sql, SqlDialect dialect) {
  std::vector<std::string> statements(1);
  for (const std::string_view token : sql_tokens(sql, dialect)) {
    std::string& last = statements.back();
    if (token == " ") {
      if (!last.empty() && !last.ends_with(' ')) last += ' ';
    } else if (token == ";") {
      statements.emplace_back();
    } else {
      last += strings::lower_case(token);
    }
  }
  std::erase(statements, "");
  return statements;
}

}  // namespace faultrig::live
