// A replicated growable array (RGA) of words, without I/O. Each word has a permanent id, and is
// inserted after the word that its author saw to its left. Words inserted after the same word are
// ordered newest first. A deleted word stays as a tombstone, since others may still insert after
// it. Cost: an edit is linear in the number of words ever inserted.
//
// Source: Roh, Jeon, Kim, Lee, "Replicated abstract data types: Building blocks for collaborative
// applications" (2011).
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "targets/crdt_text/bugs.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig::crdt_text {

using WordId = std::pair<std::int64_t, std::int64_t>;  // Lamport timestamp and author
inline constexpr WordId beginning{0, 0};

// Inserts `words` after `at`, with consecutive timestamps. If `words` is empty, deletes `at`.
struct Edit {
  static constexpr std::string_view type = "edit";
  std::int64_t author = 0;
  std::int64_t number = 0;  // the author's sequence number, from 1
  WordId at;
  std::int64_t index = 0;  // how many words its author saw before it
  std::int64_t stamp = 0;
  std::vector<std::string> words;
  static constexpr auto fields =
      std::tuple(field("at", &Edit::at), field("author", &Edit::author),
                 field("index", &Edit::index), field("number", &Edit::number, 1),
                 field("stamp", &Edit::stamp, 0, largest_field / 2), field("words", &Edit::words));
};

class Sequence {
 public:
  explicit Sequence(BugSet bugs = {}) : bugs_(bugs) {}
  // Returns whether the word is known. An edit may be applied once its `at` is.
  bool has(const WordId& name) const;
  // Inserts the edit's words after `edit.at`, or marks that word as deleted if the edit has none.
  void apply(const Edit& edit);

  // Returns the words that are not deleted, in document order.
  std::vector<std::string> text() const;
  // Returns the id of the index-th visible word, counting from 1. Returns the last word's id if
  // there are fewer, and `beginning` for 0.
  WordId id_at(std::int64_t index) const;

 private:
  struct Word {
    WordId name;
    std::string text;
    bool is_erased = false;
  };
  // Inserts the word after `left`, and after any words with higher ids that directly follow it.
  void insert_after(const WordId& left, Word word);

  BugSet bugs_;
  std::vector<Word> words_;
};

}  // namespace faultrig::crdt_text
