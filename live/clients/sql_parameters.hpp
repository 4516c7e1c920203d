// Binds values to $1, $2 and so on in a statement, as psycopg2 does: each becomes one literal, and
// strings are quoted by the database's own library. A $1 within quotes or a comment is no
// parameter. Cost: linear.
#pragma once

#include <cstddef>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig::live {

enum class SqlDialect { postgres, mysql };

struct UnusedParameter : std::invalid_argument {
  explicit UnusedParameter(std::size_t from_zero)
      : std::invalid_argument("a parameter is not used; it must not stand in quotes"),
        index(from_zero) {}
  std::size_t index;
};

// Lists and maps are bound as JSON text. Throws std::invalid_argument unless the statement uses
// exactly these parameters, and for a zero byte.
std::string bind_parameters(std::string_view sql, const Value::List& parameters, SqlDialect dialect,
                            const std::function<std::string(std::string_view)>& quote);

// Returns the words, strings and other characters of the text, with a space for each blank or
// comment.
std::vector<std::string_view> sql_tokens(std::string_view sql, SqlDialect dialect);

// Returns where the word first stands by itself, outside of strings and comments, or npos.
std::size_t find_keyword(std::string_view sql, std::string_view word);

// Returns the statements in lower case, with one space for each run of blanks and comments.
std::vector<std::string> split_statements(std::string_view sql, SqlDialect dialect);

}  // namespace faultrig::live
