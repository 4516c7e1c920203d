#include "targets/crdt_text/sequence.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "harness/random.hpp"

namespace faultrig::crdt_text {
namespace {

// Each word is a child of the one that it was put behind; children are read newest first.
struct WordTree {
  std::map<WordId, std::map<WordId, std::string, std::greater<>>> children;
  std::set<WordId> erased;

  void apply(const Edit& edit) {
    if (edit.words.empty()) erased.insert(edit.at);
    WordId left = edit.at, name{edit.stamp, edit.author};
    for (const std::string& word : edit.words) {
      children[left][name] = word;
      left = name;
      ++name.first;
    }
  }
  void read(const WordId& parent, std::vector<std::string>& text) {
    for (const auto& [name, word] : children[parent]) {
      if (!erased.contains(name)) text.push_back(word);
      read(name, text);
    }
  }
};

struct Author {
  Sequence sequence;
  WordTree tree;
  std::set<std::size_t> applied;
  std::int64_t clock = 0;

  void apply(const std::vector<Edit>& edits, std::size_t index) {
    const Edit& edit = edits[index];
    if (!sequence.has(edit.at) || !applied.insert(index).second) return;
    sequence.apply(edit);
    tree.apply(edit);
    clock = std::max(clock, edit.stamp + std::ssize(edit.words) - 1);
  }
};

TEST(TextSequence, reads_as_the_tree_of_its_words_in_whatever_order_edits_come) {
  Random random(7);
  for (int trial = 0; trial < 40; ++trial) {
    std::vector<Author> authors(3);
    std::vector<Edit> edits;
    for (int step = 0; step < 120; ++step) {
      const std::int64_t number = random.between(0, 2);
      Author& author = authors[static_cast<std::size_t>(number)];
      if (!edits.empty() && random.below(3) > 0) {
        author.apply(edits, random.below(edits.size()));
      } else {
        const WordId at = author.sequence.id_at(random.between(0, 4));
        Edit edit{number, 1, at, 0, author.clock + 1, {}};
        for (std::int64_t word = random.between(at == beginning ? 1 : 0, 3); word > 0; --word) {
          edit.words.push_back(std::to_string(10 * edits.size()) + "." + std::to_string(word));
        }
        edits.push_back(edit);
        author.apply(edits, edits.size() - 1);
      }
      std::vector<std::string> expected;
      author.tree.read(beginning, expected);
      ASSERT_EQ(author.sequence.text(), expected) << trial << ' ' << step;
    }
  }
}

}  // namespace
}  // namespace faultrig::crdt_text
