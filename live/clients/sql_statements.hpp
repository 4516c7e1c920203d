// Tells from the text of an SQL request what its result and its row count will mean.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

class SqlStatements {
 public:
  SqlStatements(std::string_view sql, SqlDialect dialect);

  std::size_t count() const { return all_.size(); }
  // Returns whether one may commit before the last. Otherwise PostgreSQL runs them as one
  // transaction, so after an error none of them has an effect.
  bool may_commit_early() const;
  // Returns whether they form one statement of MariaDB, such as BEGIN NOT ATOMIC ... END.
  bool is_compound() const;

  // The rest leave out BEGIN, COMMIT, settings, locks and notifications.
  std::size_t main_count() const { return main_.size(); }
  // Returns whether there is only an INSERT, UPDATE or DELETE, whose row count shows all it did.
  bool is_single_write() const;
  bool ends_with_call() const;
  bool ends_with_returning() const;

 private:
  std::vector<std::string> all_, main_;  // as split_statements returns them
};

}  // namespace faultrig::live
