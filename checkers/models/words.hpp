// Which model a history is about, by the words and values of its operations; and those words as the
// model has them.
//
//   SET and GET                       put and get of a kv-map
//   offer and poll                    enqueue and dequeue
//   writes of 1 and 2, reads of [1 2] rows: a set to which each write adds
//
// A word that the model has stays as it is. Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

// The models that have all operations of the history and can read their values. Registers go before
// maps of them, and words of a model before those that may also mean it. One: it is surely meant.
std::vector<std::string> models_for(const History& history);

// Whether reads return lists of what single writes wrote.
bool has_rows(const History& history);

// The history in the words of the model; as it is where the model has no words for all of them.
History in_words_of(std::string_view model, History history);

// The same for a checker of single properties (checkers/invariants/catalog.hpp), word by word. What
// may change the object in a word that the checker does not know leaves every verdict open.
History in_words_of_checker(std::string_view checker, History history);

// Whether the operation returned something about the object that this checker does not look at.
// Requires the checker's words.
bool is_ignored_by_checker(std::string_view checker, const Operation& operation);

// Where nobody chose `model`, and it does not have the operations of the history: which flag would
// judge them. Empty where it has them, or no other has.
std::string advice_on_model(const History& history, std::string_view model);

}  // namespace faultrig
