#include "live/clients/filtered_tables.hpp"

#include <algorithm>
#include <cctype>

#include "checkers/strings.hpp"

namespace faultrig::live {

std::vector<std::string> filtered_tables(std::string_view sql) {
  const auto is_part_of_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '"' || c == '`';
  };
  std::vector<std::string> tables;
  bool has_condition = false, expects_table = false;
  for (const std::string_view word : strings::words(sql, " \t\r\n(),;")) {
    const std::string keyword = strings::lower_case(word);
    if (expects_table && keyword != "select" && keyword != "lateral" &&
        std::ranges::all_of(word, is_part_of_name) && std::ranges::count(tables, word) == 0) {
      tables.emplace_back(word);
    }
    expects_table = keyword == "from" || keyword == "join";
    has_condition = has_condition || keyword == "where" || keyword == "having" ||
                    keyword == "join" || keyword == "except";
  }
  return has_condition ? tables : std::vector<std::string>();
}

}  // namespace faultrig::live
