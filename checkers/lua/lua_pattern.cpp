#include "checkers/lua/lua_pattern.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>

namespace faultrig {
namespace {

constexpr std::size_t no_match = std::string_view::npos;
constexpr int max_pattern_depth = 200;  // Lua's limits
constexpr std::size_t max_captures = 32;

// `%a` and the like; any other character after `%` stands for itself.
bool is_of_class(unsigned char c, unsigned char name) {
  constexpr std::string_view names = "acdglpsuwxz";
  constexpr std::array<int (*)(int), names.size()> tests = {
      std::isalpha,
      std::iscntrl,
      std::isdigit,
      std::isgraph,
      std::islower,
      std::ispunct,
      std::isspace,
      std::isupper,
      std::isalnum,
      std::isxdigit,
      [](int byte) { return byte == 0 ? 1 : 0; }};
  const std::size_t index = names.find(static_cast<char>(std::tolower(name)));
  if (index == no_match) return c == name;
  return (tests.at(index)(c) != 0) == (std::islower(name) != 0);
}

// `set` is what stands between the brackets.
bool is_in_set(unsigned char c, std::string_view set) {
  const bool is_negated = set.starts_with('^');
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(set[at]); };
  for (std::size_t at = is_negated ? 1 : 0; at < set.size(); ++at) {
    bool is_in = byte(at) == c;
    if (set[at] == '%') {
      is_in = ++at < set.size() ? is_of_class(c, byte(at)) : c == ']';
    } else if (at + 2 < set.size() && set[at + 1] == '-') {
      is_in = byte(at) <= c && c <= byte(at + 2);
      at += 2;
    }
    if (is_in) return !is_negated;
  }
  return is_negated;
}

class CountingMatcher {
 public:
  CountingMatcher(const PatternSearch& search, std::int64_t max_steps)
      : search_(search), text_(search.subject), max_steps_(max_steps) {}

  PatternCost run() {
    const bool is_anchored =
        search_.may_anchor && !search_.is_plain && search_.pattern.starts_with('^');
    const std::string_view pattern = search_.pattern.substr(is_anchored ? 1 : 0);
    std::size_t last_end = no_match;
    for (std::size_t at = search_.start; at <= text_.size() && spend(1);) {
      if (cost_.matches >= search_.max_matches) break;
      const std::size_t end = search_.is_plain ? match_text(at, pattern) : match(at, pattern, 1);
      if (end != no_match && end != last_end) {
        ++cost_.matches;
        at = last_end = end;
      } else {
        ++at;
      }
      if (is_anchored) break;
    }
    return cost_;
  }

 private:
  struct Capture {
    std::size_t begin = 0, end = no_match;
    bool is_position = false;
  };

  bool spend(std::size_t steps) {
    cost_.steps += static_cast<std::int64_t>(steps);
    return cost_.steps <= max_steps_ && !is_malformed_;
  }
  std::size_t refuse() {
    is_malformed_ = true;
    return no_match;
  }

  std::size_t match_text(std::size_t at, std::string_view literal) {
    const std::string_view rest = text_.substr(at);
    const auto equal =
        static_cast<std::size_t>(std::ranges::mismatch(literal, rest).in1 - literal.begin());
    spend(equal);
    return equal == literal.size() ? at + equal : no_match;
  }

  // The character, class or set with which the pattern begins; empty if it is cut short.
  std::string_view first_item(std::string_view pattern) {
    std::size_t last = pattern[0] == '%' ? 1 : 0;
    if (pattern[0] == '[') {
      last = pattern.starts_with("[^") ? 2 : 1;
      while (last < pattern.size()) {
        last += pattern[last] == '%' ? 2 : 1;
        if (last < pattern.size() && pattern[last] == ']') break;
      }
    }
    spend(last);
    if (last >= pattern.size()) refuse();
    return is_malformed_ ? std::string_view() : pattern.substr(0, last + 1);
  }

  static bool is_byte_of(char byte, std::string_view item) {
    const auto c = static_cast<unsigned char>(byte);
    if (item[0] == '%') return is_of_class(c, static_cast<unsigned char>(item[1]));
    if (item[0] == '[') return is_in_set(c, item.substr(1, item.size() - 2));
    return item[0] == '.' || item[0] == byte;
  }
  bool fits(std::size_t at, std::string_view item) {
    return spend(item.size()) && at < text_.size() && is_byte_of(text_[at], item);
  }

  // Each of these returns where the match of the whole pattern ends.
  std::size_t match(std::size_t at, std::string_view pattern, int depth) {
    if (depth > max_pattern_depth) return refuse();
    while (at != no_match && spend(1)) {
      if (pattern.empty()) return at;
      if (pattern == "$") return at == text_.size() ? at : no_match;
      if (pattern[0] == '(') return open_capture(at, pattern, depth);
      if (pattern[0] == ')') return close_capture(at, pattern, depth);
      const char escaped = pattern[0] == '%' && pattern.size() > 1 ? pattern[1] : '\0';
      if (escaped == 'b' || escaped == 'f' || (escaped >= '0' && escaped <= '9')) {
        at = match_special(at, pattern);
        continue;
      }
      const std::string_view item = first_item(pattern);
      if (item.empty()) break;
      pattern.remove_prefix(item.size());
      if (pattern.substr(0, 1).find_first_of("*+-?") != 0) {
        at = fits(at, item) ? at + 1 : no_match;
        continue;
      }
      const char repeat = pattern[0];
      pattern.remove_prefix(1);
      if (!fits(at, item)) {
        if (repeat == '+') break;
      } else if (repeat != '?') {
        return match_repeated(at, item, repeat, pattern, depth);
      } else if (const std::size_t end = match(at + 1, pattern, depth + 1); end != no_match) {
        return end;
      }
    }
    return no_match;
  }

  std::size_t match_repeated(std::size_t at, std::string_view item, char repeat,
                             std::string_view rest, int depth) {
    const std::size_t shortest = repeat == '+' ? at + 1 : at;
    while (repeat != '-' && fits(at, item)) ++at;
    for (;; repeat == '-' ? ++at : --at) {
      const std::size_t end = match(at, rest, depth + 1);
      if (end != no_match || !spend(1)) return end;
      if (repeat == '-' ? !fits(at, item) : at == shortest) return no_match;
    }
  }

  std::size_t open_capture(std::size_t at, std::string_view pattern, int depth) {
    if (captured_ == max_captures) return refuse();
    const bool is_position = pattern.starts_with("()");
    captures_.at(captured_++) = {at, is_position ? at : no_match, is_position};
    const std::size_t end = match(at, pattern.substr(is_position ? 2 : 1), depth + 1);
    --captured_;
    return end;
  }

  std::size_t close_capture(std::size_t at, std::string_view pattern, int depth) {
    for (std::size_t open = captured_; open-- > 0;) {
      if (captures_.at(open).end != no_match) continue;
      captures_.at(open).end = at;
      const std::size_t end = match(at, pattern.substr(1), depth + 1);
      captures_.at(open).end = no_match;
      return end;
    }
    return refuse();
  }

  // `%bxy`, `%f[set]` or `%1`, which is removed from the pattern. Returns where it ends.
  std::size_t match_special(std::size_t at, std::string_view& pattern) {
    const char kind = pattern[1];
    pattern.remove_prefix(2);
    if (kind == 'b') {
      if (pattern.size() < 2) return refuse();
      const char opener = pattern[0], closer = pattern[1];
      pattern.remove_prefix(2);
      if (at == text_.size() || text_[at] != opener) return no_match;
      for (std::size_t open = 1; ++at < text_.size() && spend(1);) {
        if (text_[at] == closer && --open == 0) return at + 1;
        if (text_[at] != closer && text_[at] == opener) ++open;
      }
      return no_match;
    }
    if (kind == 'f') {
      const std::string_view set = pattern.starts_with('[') ? first_item(pattern) : "";
      if (set.empty()) return refuse();
      pattern.remove_prefix(set.size());
      const bool is_frontier = !is_byte_of(at == 0 ? '\0' : text_[at - 1], set) &&
                               is_byte_of(at == text_.size() ? '\0' : text_[at], set);
      return is_frontier ? at : no_match;
    }
    const auto index = static_cast<std::size_t>(kind - '1');
    if (index >= captured_ || captures_.at(index).end == no_match) return refuse();
    const Capture& capture = captures_.at(index);
    if (capture.is_position) return no_match;
    return match_text(at, text_.substr(capture.begin, capture.end - capture.begin));
  }

  const PatternSearch& search_;
  std::string_view text_;
  std::int64_t max_steps_;
  PatternCost cost_;
  bool is_malformed_ = false;
  std::array<Capture, max_captures> captures_;
  std::size_t captured_ = 0;
};

}  // namespace

PatternCost pattern_cost(const PatternSearch& search, std::int64_t max_steps) {
  return CountingMatcher(search, max_steps).run();
}

}  // namespace faultrig
