#include "live/clients/sql_statements.hpp"

#include <algorithm>
#include <iterator>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig::live {
namespace {

bool is_main_statement(const std::string& statement) {
  static const LogExpression auxiliary(
      R"(^((begin|start|commit|end|set|lock|notify)\b|select (pg_\w+|set_config) ?\())");
  return !auxiliary.matches_line(statement);
}

bool is_write_statement(const std::string& statement) {
  return statement.starts_with("insert") || statement.starts_with("update") ||
         statement.starts_with("delete");
}

}  // namespace

SqlStatements::SqlStatements(std::string_view sql, SqlDialect dialect)
    : all_(split_statements(sql, dialect)) {
  if (dialect == SqlDialect::mysql) {  // the parts of a compound statement all count
    main_ = all_;
  } else {
    std::ranges::copy_if(all_, std::back_inserter(main_), is_main_statement);
  }
}

bool SqlStatements::may_commit_early() const {
  static const LogExpression commit(R"(^(commit|end|prepare transaction)\b)");
  return !all_.empty() && std::any_of(all_.begin(), all_.end() - 1, [](const std::string& one) {
    return commit.matches_line(one);
  });
}

bool SqlStatements::is_compound() const {
  return all_.size() > 1 && all_.back().starts_with("end");
}

bool SqlStatements::is_single_write() const {
  return main_.size() == 1 && is_write_statement(main_.front());
}

bool SqlStatements::ends_with_call() const {
  return !main_.empty() && main_.back().starts_with("call");
}

bool SqlStatements::ends_with_returning() const {
  return !main_.empty() && is_write_statement(main_.back()) &&
         strings::contains(main_.back(), "returning ");
}

}  // namespace faultrig::live
