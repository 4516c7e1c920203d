#include "live/clients/filtered_tables.hpp"

#include <algorithm>
#include <cctype>

#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

constexpr std::string_view separators = " \t\r\n(),;";

}  // namespace

std::vector<std::string> named_tables(std::string_view sql) {
  const auto is_part_of_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '"' || c == '`';
  };
  std::vector<std::string> tables;
  bool expects_table = false;
  for (const std::string_view word : strings::words(sql, separators)) {
    const std::string keyword = strings::lower_case(word);
    if (expects_table && keyword != "select" && keyword != "lateral" &&
        std::ranges::all_of(word, is_part_of_name) && std::ranges::count(tables, word) == 0) {
      tables.emplace_back(word);
    }
    expects_table = keyword == "from" || keyword == "join";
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
