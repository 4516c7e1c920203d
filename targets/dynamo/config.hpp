// The options of a dynamo node: the numbers from its manifest, and those that are words.
#pragma once

#include <string>
#include <vector>

#include "targets/dynamo/options.hpp"
#include "targets/dynamo/versions.hpp"
#include "targets/kit/word_option.hpp"

namespace faultrig::dynamo {

// Who may stand for an owner of a key that cannot be reached.
enum class Quorum {
  sloppy,  // the next nodes of the ring, with a hint for whom they keep the
           // write
  strict,  // nobody: R and W owners, or no answer
};

struct DynamoConfig : Config {
  Conflict conflict = Conflict::lww;
  Quorum quorum = Quorum::sloppy;
};

// False when it is no option that is a word. Throws UsageError for a word that it does not know.
inline bool set_word(DynamoConfig& to, const std::string& name, const Value& word) {
  if (name == "conflict") choose(to.conflict, "conflict rule", word, {"siblings", "lww", "merge"});
  if (name == "quorum") choose(to.quorum, "kind of quorum", word, {"sloppy", "strict"});
  return name == "conflict" || name == "quorum";
}

}  // namespace faultrig::dynamo
