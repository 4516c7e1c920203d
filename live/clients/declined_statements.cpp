#include "live/clients/declined_statements.hpp"

#include <algorithm>
#include <string_view>

#include "checkers/strings.hpp"

namespace faultrig::live {

bool is_single_write(const std::string& sql) {
  const std::string text = strings::lower_case(strings::trim(sql, " \t\r\n;"));
  return !strings::contains(text, ";") &&
         (text.starts_with("insert") || text.starts_with("update") || text.starts_with("delete"));
}

bool is_declining_result(const std::string& type, const Value& result) {
  const bool is_below_one = result.is_integer() && result.as_integer() < 1;
  if (type == "acquire") return is_below_one || result.is_nil();
  if (type == "cas") return is_below_one || result == Value(false);
  // A number may be the new balance, or how many holders are left.
  return (type == "transfer" || type == "release") && result == Value(false);
}

bool is_redis_refusal(const std::vector<std::string>& words, const std::string& type,
                      const Value& reply) {
  if (words.empty()) return false;
  const std::string command = strings::lower_case(words.front());
  if (command.starts_with("eval") || command == "fcall") return is_declining_result(type, reply);
  if (type != "write" && type != "cas" && type != "acquire") return false;
  if (command.ends_with("setnx")) return reply == Value(0);
  const auto returns_old_value = [](const std::string& word) {
    return strings::lower_case(word) == "get";
  };
  return command == "set" && reply.is_nil() && std::ranges::none_of(words, returns_old_value);
}

}  // namespace faultrig::live
