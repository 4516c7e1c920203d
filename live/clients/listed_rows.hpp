// Interprets the rows of a JSON list, for an `answer` such as "items.*.id".
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig::live {

// A further row of an element, with a mark such as "paid": false or "status": "pending". It may
// record a failed attempt, or a second effect.
struct MarkedRow {
  Value element, row;
  bool has_unmarked_row = false;  // of the same element
};

// Returns the body without the rows whose status says that they failed, where another row has the
// same element. Such a row records an attempt, and not a second effect. The rows for which that is
// only a guess are also added to `uncertain`.
std::string without_failed_attempts(std::string body, std::string_view path,
                                    std::vector<MarkedRow>* uncertain = nullptr);

// Does the same across the pages of a list, which are given with their bodies and the rows' IDs.
void drop_failed_attempts(const std::vector<std::string>& bodies, std::string_view path,
                          std::vector<Value::List>& pages, Value::List& ids,
                          std::vector<MarkedRow>& uncertain);

// Returns the elements of the rows whose status says that they failed.
Value::List failed_elements(const std::string& body, std::string_view path);

struct RowCounts {
  std::size_t unfinished = 0;  // with a status such as "pending"
  std::size_t failed = 0;      // with a certain mark, such as the status "failed"
};
RowCounts count_marked_rows(const std::string& body, std::string_view path);

// Returns whether the path's first `*` goes through an object whose keys are the elements, as in
// {"17": {"n": 17}}. Such a body cannot show a duplicate.
bool is_keyed_by_element(const std::string& body, std::string_view path);

// Returns whether a null in this body stands for the workload's empty list, as Go encodes one.
bool is_null_list(std::string_view workload, std::string_view body);

// Reads the balances of a bank that leaves out a balance of 0, as Go and protobuf may.
class OmittedBalances {
 public:
  // Returns the body with 0 for each missing balance, if that gives the total of the first complete
  // body. Otherwise it is returned unchanged, since a balance may also be missing after an error.
  Value fill_in(const Value& body, std::string_view path);

 private:
  std::optional<double> total_;
};

// Reads a list whose old rows lack the element's field, such as fixtures or a design document.
class OldRowsWithoutField {
 public:
  // From now on, a new row without the field makes the list unreadable.
  void note_update() { has_sent_update_ = true; }
  // Returns the body with a placeholder for each such row. The workload ignores it as existing
  // data, and a page keeps its length.
  Value fill_in(const Value& body, std::string_view path);

 private:
  bool has_sent_update_ = false;
  std::set<Value> rows_;
};

}  // namespace faultrig::live
