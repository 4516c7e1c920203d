// Reads what the rows of an HTTP list say besides their elements.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

// The scalar fields of a row and of the rows around it, by their paths.
using RowFields = std::map<std::string, Value>;
using RowsByElement = std::map<Value, std::vector<RowFields>>;

// `answer` is the path of the elements. Returns no rows if a page is not JSON.
RowsByElement rows_by_element(const std::vector<std::string>& pages, std::string_view answer);

}  // namespace faultrig
