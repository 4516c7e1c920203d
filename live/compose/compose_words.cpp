#include "live/compose/compose_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include "checkers/history/whole.hpp"
#include "live/command_words.hpp"

namespace faultrig::live {
namespace {

constexpr int highest_port = 65'535;

// A number, with a fraction perhaps, at the beginning of the text, which loses it.
std::optional<double> take_number(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() &&
         (std::isdigit(static_cast<unsigned char>(text[end])) != 0 || text[end] == '.')) {
    ++end;
  }
  constexpr std::size_t longest = 18;
  if (end == 0 || end > longest || text.substr(0, end).find_first_not_of('.') == text.npos) {
    return std::nullopt;
  }
  const double number = std::strtod(std::string(text.substr(0, end)).c_str(), nullptr);
  text.remove_prefix(end);
  return number;
}

}  // namespace

void ComposeReading::note(const SourcePlace& place, std::string_view text) {
  notes.push_back(fmt::format("{}:{}: {}", place.file, place.line, text));
}

std::string ComposeReading::path(const std::string& text) const {
  const char* const home = std::getenv("HOME");
  const bool is_at_home = text == "~" || text.starts_with("~/");
  if (is_at_home && home != nullptr) return home + text.substr(1);
  std::string path = (folder / text).lexically_normal().string();
  if (path.size() > 1 && path.back() == '/') path.pop_back();
  return path;
}

const std::string& ComposeReading::text(const YamlTree& value, std::string_view name) const {
  if (value.is_scalar()) return value.text;
  throw error(value, fmt::format("`{}` must be a string", name));
}

int ComposeReading::number(const YamlTree& value, std::string_view name, int low, int high) const {
  const std::optional<int> number = whole<int>(text(value, name));
  if (number && *number >= low && *number <= high) return *number;
  throw error(value, fmt::format("`{}` must be a number from {} to {}, not {}", name, low, high,
                                 value.text));
}

bool ComposeReading::flag(const YamlTree& value, std::string_view name) const {
  std::string word = text(value, name);
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  throw error(value, fmt::format("`{}` must be true or false, not {}", name, value.text));
}

const std::vector<YamlField>& ComposeReading::map(const YamlTree& value,
                                                  std::string_view name) const {
  if (value.is_map() || value.is_nothing()) return value.fields;
  throw error(value, fmt::format("`{}` must be a map", name));
}

std::vector<std::string> ComposeReading::texts(const YamlTree& value, std::string_view name) const {
  if (value.is_nothing()) return {};
  if (value.is_scalar()) return {value.text};
  if (!value.is_list()) throw error(value, fmt::format("`{}` must be a list", name));
  std::vector<std::string> all;
  for (const YamlTree& item : value.items) all.push_back(text(item, name));
  return all;
}

std::optional<std::vector<std::string>> ComposeReading::command(const YamlTree& value,
                                                                std::string_view name) const {
  if (value.is_nothing()) return std::nullopt;
  if (value.is_list()) return texts(value, name);
  auto words = split_command(text(value, name));
  if (!words) throw error(value, fmt::format("a quote in `{}` is not closed", name));
  return words;
}

VariableList ComposeReading::assignments(const YamlTree& value, std::string_view name) const {
  VariableList all;
  if (value.is_map()) {
    for (const auto& [key, given] : value.fields) {
      if (given.is_nothing()) {
        all.emplace_back(key, std::nullopt);
      } else {
        all.emplace_back(key, text(given, key));
      }
    }
    return all;
  }
  for (const std::string& entry : texts(value, name)) {
    const std::size_t equals = entry.find('=');
    if (equals == std::string::npos) {
      all.emplace_back(entry, std::nullopt);
    } else {
      all.emplace_back(entry.substr(0, equals), entry.substr(equals + 1));
    }
  }
  return all;
}

std::chrono::nanoseconds ComposeReading::duration(const YamlTree& value,
                                                  std::string_view name) const {
  struct Unit {
    std::string_view name;
    double nanoseconds;
  };
  constexpr Unit units[] = {{"ms", 1e6}, {"us", 1e3}, {"ns", 1},      {"h", 3600e9},
                            {"m", 60e9}, {"s", 1e9},  {"d", 86400e9}, {"w", 604800e9}};
  constexpr double longest = 86400e9 * 365;
  std::string_view rest = text(value, name);
  double sum = 0;
  const auto refusal = [&] {
    return error(value, fmt::format("`{}` must be a duration, not {}", name, value.text),
                 "for example, write 5s or 1m30s");
  };
  if (rest.empty()) throw refusal();
  while (!rest.empty()) {
    const std::optional<double> number = take_number(rest);
    const auto* const unit =
        std::ranges::find_if(units, [&](const Unit& one) { return rest.starts_with(one.name); });
    const bool is_zero = number && *number == 0 && rest.empty() && sum == 0;
    if (is_zero) return {};
    if (!number || unit == std::end(units)) throw refusal();
    rest.remove_prefix(unit->name.size());
    sum += *number * unit->nanoseconds;
    if (sum > longest) throw refusal();
  }
  return std::chrono::nanoseconds(static_cast<std::int64_t>(sum));
}

std::int64_t ComposeReading::bytes(const YamlTree& value, std::string_view name) const {
  std::string_view rest = text(value, name);
  const std::optional<double> number = take_number(rest);
  std::string unit(rest);
  std::ranges::transform(unit, unit.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (unit.ends_with('b')) unit.pop_back();
  if (unit.ends_with('i')) unit.pop_back();
  constexpr std::string_view steps = "kmgt";
  const std::size_t step = unit.empty() ? 0 : steps.find(unit) + 1;
  constexpr double most = 1e15;
  if (number && unit.size() <= 1 && (unit.empty() || step > 0)) {
    const double size = *number * static_cast<double>(std::int64_t{1} << (10 * step));
    if (size <= most) return static_cast<std::int64_t>(size);
  }
  throw error(value, fmt::format("`{}` must be a size, not {}", name, value.text),
              "for example, write 64m or 1g");
}

int port_inside(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash != std::string_view::npos && text.substr(slash) != "/tcp") return 0;
  text = text.substr(0, slash);
  const std::size_t colon = text.rfind(':');
  if (colon != std::string_view::npos) text.remove_prefix(colon + 1);
  const std::optional<int> port = whole<int>(text.substr(0, text.find('-')));
  return port && *port > 0 && *port <= highest_port ? *port : 0;
}

}  // namespace faultrig::live
