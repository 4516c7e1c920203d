#include "workloads/application_replies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// The fields that lead to one of `wanted`, as `client.answer` has them; empty if there are none.
std::string path_to_any(const std::set<Value>& wanted, const Value& within) {
  if (!within.is_map()) return "";
  // A row's ID may equal a wanted number by chance, so it comes last.
  for (const auto& [name, value] : within.as_map()) {
    if (name != "id" && wanted.contains(value)) return name;
    const std::string rest = path_to_any(wanted, value);
    if (!rest.empty()) return fmt::format("{}.{}", name, rest);
  }
  return wanted.contains(within.field_or_nil("id")) ? "id" : "";
}

// "1,012" gives "1012". Any other text stays as it is.
std::string without_thousands_separators(const std::string& text) {
  const std::vector<std::string_view> groups = strings::split(text, ',');
  const auto has_three_digits = [](std::string_view group) {
    return group.size() == 3 && whole<unsigned>(group).has_value();
  };
  const bool is_grouped = groups.size() > 1 && whole<int>(groups.front()).has_value() &&
                          std::all_of(groups.begin() + 1, groups.end(), has_three_digits);
  return is_grouped ? strings::replace_all(text, ",", "") : text;
}

// Returns the letters that touch a digit: "a" for "id-2a", and "" for "order-2".
std::string letters_beside_digits(const std::string& text) {
  std::string letters;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool touches = (i > 0 && is_ascii_digit(text[i - 1])) || is_ascii_digit(text[i + 1]);
    if (touches && std::isalpha(static_cast<unsigned char>(text[i])) != 0) letters += text[i];
  }
  return letters;
}

// The path up to the end of the segment that has {key}; empty if it has no key.
std::string path_to_key(const std::string& request) {
  const std::size_t begin = request.find(" /"), key = request.find("{key}");
  const bool is_in_path =
      begin < key && key != request.npos && request.find_first_of(" ?", begin + 1) > key;
  if (!is_in_path) return "";
  const std::size_t end = std::min(request.find_first_of(" ?/", key), request.size());
  return strings::lower_case(request.substr(begin + 1, end - begin - 1));
}

}  // namespace

Value as_number_if_possible(const Value& value) {
  const auto is_control = [](unsigned char c) { return c < ' ' && std::isspace(c) == 0; };
  if (!value.is_string() || std::ranges::any_of(value.as_string(), is_control)) return value;
  constexpr const char* digits = "0123456789";
  std::string plain = value.as_string();
  if (const std::size_t first = plain.find_first_of(digits); first != plain.npos) {
    const std::size_t size = plain.find_last_of(digits) + 1 - first;
    plain.replace(first, size, without_thousands_separators(plain.substr(first, size)));
  }
  std::string_view text = plain;
  if (const auto number = whole<std::int64_t>(text)) return *number;
  text.remove_prefix(std::min(text.find_first_of(digits), text.size()));
  const std::size_t length = std::min(text.find_first_not_of(digits), text.size());
  std::string_view rest = text.substr(length);
  if (rest.starts_with('.'))
    rest.remove_prefix(std::min(rest.find_first_not_of('0', 1), rest.size()));
  const auto number = whole<std::int64_t>(text.substr(0, length));
  return number && rest.find_first_of(digits) == rest.npos ? Value(*number) : value;
}

Value as_amount_if_possible(const Value& value) {
  if (!value.is_string()) return value;
  std::string text(strings::trim(value.as_string(), " \r\n"));
  if (text.starts_with('$') || text.starts_with("-$")) text.erase(text.find('$'), 1);
  const std::size_t point = std::min(text.find('.'), text.size());
  if (text.find_first_not_of('0', point + 1) != std::string::npos) return value;
  const auto amount = whole<std::int64_t>(without_thousands_separators(text.substr(0, point)));
  return amount ? Value(*amount) : value;
}

bool shows_row_ids(const Value& list, std::int64_t skipped) {
  const Value number = skipped, text = std::to_string(skipped);
  return std::ranges::any_of(list.as_list(),
                             [&](const Value& one) { return one == number || one == text; });
}

Completion row_ids_mistake(std::int64_t skipped) {
  return {
      Outcome::info, Value(),
      fmt::format("malformed reply: the list has {}, which no client sent and which was not "
                  "there before, so it seems to hold row IDs in place of the elements, or old rows "
                  "that appeared late",
                  skipped)};
}

std::optional<Completion> codes_mistake(const Value& list,
                                        const std::function<bool(const Value&)>& was_sent) {
  constexpr std::size_t min_forms = 6;  // a few may be prefixes, such as those of workers
  std::set<std::string> forms;
  for (const Value& row : list.as_list()) {
    if (row.is_string()) forms.insert(letters_beside_digits(row.as_string()));
  }
  if (forms.size() < min_forms) return std::nullopt;

  std::map<Value, std::string> form_of_element;
  std::map<std::string, Value> examples;  // of the forms that elements have
  std::size_t without_number = 0;
  bool has_two_forms = false;  // of one element
  for (const Value& row : list.as_list()) {
    const Value element = as_number_if_possible(row);
    if (!element.is_integer()) ++without_number;
    if (!element.is_integer() || !was_sent(element)) continue;
    const std::string form = row.is_string() ? letters_beside_digits(row.as_string()) : "";
    examples.try_emplace(form, row);
    if (form_of_element.try_emplace(element, form).first->second != form) has_two_forms = true;
  }
  const bool is_mostly_text = 2 * without_number > list.as_list().size();
  if (examples.size() < 2 || !(has_two_forms || is_mostly_text)) return std::nullopt;
  return Completion{
      Outcome::info, Value(),
      fmt::format("malformed reply: the list has codes such as {}, which seem to be random or "
                  "hexadecimal IDs; it must have each element in decimal",
                  printable(examples.rbegin()->second.to_string()))};
}

std::optional<Completion> second_form_mistake(const Value& list,
                                              const std::function<bool(const Value&)>& was_sent) {
  std::map<std::string, std::map<Value, Value>> rows_by_form;  // and then by element
  for (const Value& row : list.as_list()) {
    if (!row.is_string()) continue;
    const Value element = as_number_if_possible(row);
    if (!element.is_integer() || !was_sent(element)) continue;
    std::string form = row.as_string();
    std::erase_if(form, [](char c) { return is_ascii_digit(c) || c == ','; });
    rows_by_form[form].emplace(element, row);
  }
  if (rows_by_form.size() < 2) return std::nullopt;
  const auto size = [](const auto& entry) { return entry.second.size(); };
  const std::map<Value, Value>& usual = std::ranges::max_element(rows_by_form, {}, size)->second;
  std::size_t usual_rows = 0;
  for (const Value& row : list.as_list()) {
    const auto found = usual.find(as_number_if_possible(row));
    if (found != usual.end() && found->second == row) ++usual_rows;
  }
  if (usual_rows > usual.size()) return std::nullopt;  // it has plain duplicates too
  const auto is_beside_usual = [&](const auto& entry) { return usual.contains(entry.first); };
  for (const auto& [form, rows] : rows_by_form) {
    if (!std::ranges::all_of(rows, is_beside_usual)) return std::nullopt;
  }
  const auto& [element, row] = *std::ranges::min_element(rows_by_form, {}, size)->second.begin();
  if (row == usual.at(element)) return std::nullopt;
  return Completion{
      Outcome::info, Value(),
      fmt::format("malformed reply: the list has {} and {}, which both count as {}; leave out the "
                  "application's own rows, or return only the number if both are effects",
                  printable(usual.at(element).to_string()), printable(row.to_string()),
                  element.to_string())};
}

Completion structure_mistake(const Value& read, const std::set<Value>& written,
                             std::string_view key) {
  const std::string path = path_to_any(written, read);
  Completion mistake = wrong_shape("a number", read);
  if (path.empty()) return mistake;
  mistake.error = fmt::format("{0}; set `{1} = \"{2}\"`, or add that to `{1}` after a dot",
                              mistake.error.value_or(""), key, printable(path));
  return mistake;
}

std::optional<Completion> whole_rows_mistake(const Value& list, const std::set<Value>& old_rows,
                                             const std::set<Value>& written) {
  if (written.empty()) return std::nullopt;
  const auto is_old_or_null = [&](const Value& one) {
    return one.is_nil() || old_rows.contains(one);
  };
  if (!old_rows.contains(Value()) && std::ranges::any_of(list.as_list(), &Value::is_nil) &&
      std::ranges::all_of(list.as_list(), is_old_or_null)) {
    return wrong_shape("the added numbers in place of nulls", Value::list({Value()}));
  }
  const auto row = std::ranges::find_if(list.as_list(), [&](const Value& one) {
    return (one.is_map() || one.is_list()) && !old_rows.contains(one);
  });
  if (row == list.as_list().end()) return std::nullopt;
  const std::string path = path_to_any(written, *row);
  Completion mistake = wrong_shape("a list of numbers", Value::list({*row}));
  if (path.empty()) return mistake;
  mistake.error = fmt::format("{}; set `answer = \"*.{}\"`, or add that to `answer` after a dot",
                              mistake.error.value_or(""), printable(path));
  return mistake;
}

Completion initial_balances_mistake(std::size_t accounts, std::int64_t total,
                                    const Value& balances) {
  return wrong_shape(fmt::format("initial balances with a total of {} in the accounts 0 to {}",
                                 total, accounts - 1),
                     balances);
}

bool has_other_path(const std::string& read, const std::string& write) {
  const std::string from = path_to_key(read), to = path_to_key(write);
  const auto names = [](const std::string& path, std::initializer_list<const char*> verbs) {
    return std::ranges::any_of(
        verbs, [&](const char* verb) { return path.find(fmt::format("/{}/", verb)) != path.npos; });
  };
  return !from.empty() && !to.empty() && from != to && !names(from, {"get", "read"}) &&
         !names(to, {"put", "set", "write"});
}

Completion read_path_mistake() {
  return {Outcome::info, Value(),
          "malformed reply: got a 404 although writes succeed, from another path than that of "
          "`client.write`"};
}

}  // namespace faultrig
