#include "targets/crdt_text/sequence.hpp"

#include <algorithm>

namespace faultrig::crdt_text {

bool Sequence::has(const WordId& name) const {
  return name == beginning || std::ranges::find(words_, name, &Word::name) != words_.end();
}

void Sequence::apply(const Edit& edit) {
  if (edit.words.empty()) {
    const auto word = std::ranges::find(words_, edit.at, &Word::name);
    if (word == words_.end()) return;
    word->is_erased = true;
    if (bugs_.has(Bug::text_tombstone_dropped)) words_.erase(word);
    return;
  }
  WordId left = bugs_.has(Bug::text_index_not_name) ? id_at(edit.index) : edit.at;
  const std::int64_t count = std::ssize(edit.words);
  for (std::int64_t i = 0; i < count; ++i) {
    const std::string& text = edit.words[static_cast<std::size_t>(i)];
    if (bugs_.has(Bug::text_interleave)) {
      insert_after(left, {{edit.stamp + count - 1 - i, edit.author}, text});
    } else {
      insert_after(left, {{edit.stamp + i, edit.author}, text});
      left = {edit.stamp + i, edit.author};
    }
  }
}

// What follows a newer word was written after it, and is newer still: all of that is passed.
void Sequence::insert_after(const WordId& left, Word word) {
  auto at = std::ranges::find(words_, left, &Word::name);
  at = at == words_.end() ? words_.begin() : at + 1;
  const auto is_newer = [&](const Word& other) {
    return bugs_.has(Bug::text_no_tie_break) ? other.name.first > word.name.first
                                             : other.name > word.name;
  };
  at = std::find_if_not(at, words_.end(), is_newer);
  words_.insert(at, std::move(word));
}

std::vector<std::string> Sequence::text() const {
  std::vector<std::string> text;
  for (const Word& word : words_) {
    if (!word.is_erased) text.push_back(word.text);
  }
  return text;
}

WordId Sequence::id_at(std::int64_t index) const {
  WordId name = beginning;
  for (const Word& word : words_) {
    if (!word.is_erased && index-- > 0) name = word.name;
  }
  return name;
}

}  // namespace faultrig::crdt_text
