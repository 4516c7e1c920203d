// Parses EDN, Clojure's data notation, into Values. It reads one form at a time, so a file takes
// one pass and truncation loses only the last form. It accepts everything that Clojure prints, and
// what people commonly type by hand.
//
//   :ok                       a keyword, whose name is "ok"; not the text "ok"
//   ok \a #inst "2026" #"a+"  strings; so are #'user/f and unreadable forms (#object[...])
//   #{2 1}                    a sorted list, so that equal sets are equal
//   {:a 1, 2 3}               a map; its keys are text, without a colon
//   [:r :x nil]               a step of a transaction: its first word, and a key that is a keyword,
//                             become text, as the keys of maps do
//   17N 0.1M 1/3              numbers, with all their digits
//   ##Inf ##NaN               text that looks like this
//   #tag form, ^meta form     the form
//
// `...` marks something that a printer left out, so a form that contains it is rejected.
//
// Source: the EDN format description at github.com/edn-format/edn, and clojure.core's printer.
// Cost: linear.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

struct EdnError : std::runtime_error {
  EdnError(std::int64_t line_number, const std::string& what, bool at_the_end)
      : std::runtime_error(what), line(line_number), is_cut_off(at_the_end) {}
  std::int64_t line;  // counts from 1
  bool is_cut_off;    // the text ended inside a form; all earlier forms are complete
};

class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {}

  // Returns the next form, or nullopt at the end. Forms may be nested 64 deep. Throws EdnError.
  std::optional<Value> next();
  // Consumes an opening `[` or `(`, so that next() returns the elements of that list one by one,
  // and then nullopt. Returns false and consumes no form if something else follows.
  bool enter_list();
  // Returns the line on which the last form began.
  std::int64_t line() const { return form_line_; }
  // Returns the number of bytes consumed.
  std::size_t position() const { return at_; }
  struct Comment {
    std::int64_t line;
    std::string_view text;
  };
  // Returns the comments and discarded forms skipped between the outermost forms so far.
  const std::vector<Comment>& comments() const { return comments_; }

 private:
  static constexpr int maximum_depth = 64;

  // Throws EdnError.
  [[noreturn]] void refuse(const std::string& what, bool is_cut_off = false) const;
  bool is_at_end() const { return at_ >= text_.size(); }
  char peek() const { return text_[at_]; }
  // Consumes one character, and counts the line if it is a newline.
  void advance();
  // Skips white space, commas, comments and discarded forms.
  void skip_blank(int depth);
  // Reads the form that must follow a tag or another prefix, which `after` names in errors.
  Value read_next(int depth, std::string_view after);
  Value read_form(int depth);
  // Reads the elements of a collection, and consumes its `closing` bracket.
  Value::List read_items(char closing, int depth);
  // Reads a map. A nonempty `space` is a Clojure namespace, which is prefixed to the keys.
  Value read_map(int depth, std::string_view space = "");
  Value read_string();
  // Reads a regular expression, #"a+", as a string with its backslashes.
  Value read_pattern();
  Value read_character();
  // Reads a form that starts with `#`.
  Value read_dispatch(int depth);
  Value read_tagged(int depth);
  // Reads a namespaced map: #:user{:a 1}.
  Value read_map_in_space(int depth);
  // Reads Clojure's #<...> as a string.
  Value read_unreadable();
  // Consumes and returns the text up to the next delimiter, which may be empty.
  std::string_view read_token();
  // Converts a token to nil, a boolean, a keyword or a number; a symbol becomes a string. Throws
  // EdnError if it is malformed.
  Value value_of_token(std::string_view token) const;

  std::string_view text_;
  std::size_t at_ = 0;
  std::int64_t line_ = 1;
  std::int64_t form_line_ = 1;
  char entered_closing_ = 0;  // the bracket that closes the list of enter_list(), or 0
  bool has_left_ = false;     // that list has ended
  std::vector<Comment> comments_;
  Value::List items_;  // a stack of the items of the unfinished lists
};

// Returns whether a three-item list that starts with `first` is a micro-operation, like [:r k v].
bool is_edn_step_word(const Value& first);

// Parses a text that holds exactly one form. Throws EdnError.
Value parse_edn(std::string_view text);

}  // namespace faultrig
