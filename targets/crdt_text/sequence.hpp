// A text that merges, as rules without I/O: a replicated growable array. Each word has a name that
// never changes, and is put behind the word that its author saw to its left. Words behind the same
// one stand newest first. An erased word stays as a tombstone, since others may still write behind
// it. Cost: an edit is linear in all words that there ever were.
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

using WordName = std::pair<std::int64_t, std::int64_t>;  // a Lamport stamp, and the author
inline constexpr WordName beginning{0, 0};

// Puts words behind `at`, each behind the one before and with the next stamp. Without words it
// erases `at`.
struct Edit {
  static constexpr std::string_view type = "edit";
  std::int64_t author = 0;
  std::int64_t number = 0;  // among the edits of its author, from 1
  WordName at;
  std::int64_t index = 0;  // the words that its author saw before it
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
  // An edit may be applied once what it names is there.
  bool has(const WordName& name) const;
  void apply(const Edit& edit);

  std::vector<std::string> text() const;
  // The name of the word with that number among those that are not erased, from 1. The last word's
  // where there are fewer, and `beginning` for 0.
  WordName name_at(std::int64_t index) const;

 private:
  struct Word {
    WordName name;
    std::string text;
    bool is_erased = false;
  };
  void put(const WordName& left, Word word);

  BugSet bugs_;
  std::vector<Word> words_;
};

}  // namespace faultrig::crdt_text
