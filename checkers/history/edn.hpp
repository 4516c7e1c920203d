// EDN, the notation of Clojure's tools, to Values: one form after the other, so that a file is read
// in one pass and a cut-off end costs only the last form. All that Clojure prints is read, and what
// people type into such files.
//
//   :ok                       a keyword, whose name is "ok"; not the text "ok"
//   ok \a #inst "2026" #"a+"  text; also #'user/f and what only people can read (#object[...])
//   #{2 1}                    a list in order, so that equal sets are equal
//   {:a 1, 2 3}               a map; its keys are text, without a colon
//   [:r :x nil]               a step of a transaction: its first word, and a key that is a keyword,
//                             become text, as the keys of maps do
//   17N 0.1M 1/3              numbers, with all their digits
//   ##Inf ##NaN               text that looks like this
//   #tag form, ^meta form     the form
//
// `...` stands for what a printer left out, so nothing with it is read.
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
  bool is_cut_off;    // the text ended inside a form: all before is whole
};

class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {}

  // The next form; nothing at the end. Nested at most 64 deep. Throws EdnError.
  std::optional<Value> next();
  // Steps over an opening `[` or `(`: what follows is read form by form until the end of that list,
  // and then next() gives nothing. False, and nothing happens, when something else comes.
  bool enter_list();
  // The line on which the last form began.
  std::int64_t line() const { return form_line_; }
  // How much of the text has been read.
  std::size_t position() const { return at_; }
  struct Comment {
    std::int64_t line;
    std::string_view text;
  };
  // The comments and discarded forms that were skipped between the outermost forms so far.
  const std::vector<Comment>& comments() const { return comments_; }

 private:
  static constexpr int maximum_depth = 64;

  [[noreturn]] void refuse(const std::string& what, bool is_cut_off = false) const;
  bool is_at_end() const { return at_ >= text_.size(); }
  char peek() const { return text_[at_]; }
  void advance();
  // White space, commas, comments and discarded forms.
  void skip_blank(int depth);
  // The form after the tag or whatever `after` names.
  Value read_next(int depth, std::string_view after);
  Value read_form(int depth);
  Value::List read_items(char closing, int depth);
  // The keys get the space before their names, if it is not empty.
  Value read_map(int depth, std::string_view space = "");
  Value read_string();
  Value read_pattern();
  Value read_character();
  Value read_dispatch(int depth);
  Value read_tagged(int depth);
  Value read_map_in_space(int depth);
  Value read_unreadable();
  std::string_view read_token();
  Value value_of_token(std::string_view token) const;

  std::string_view text_;
  std::size_t at_ = 0;
  std::int64_t line_ = 1;
  std::int64_t form_line_ = 1;
  char entered_closing_ = 0;
  bool has_left_ = false;
  std::vector<Comment> comments_;
  Value::List items_;  // of the lists that are open, one after the other
};

// Whether a list of three items that starts with `first` is a step of a transaction.
bool is_edn_step_word(const Value& first);

// Exactly one form. Throws EdnError.
Value parse_edn(std::string_view text);

}  // namespace faultrig
