// Parses just enough C++ to find dead code: the names that a source file declares and uses.
//
// Idea: a declaration is a name before the first bracket of a statement, or after `class` and its
// like, outside of any body. Everything else that looks like a name is a use. Cost: one pass.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/house/source_tree_support.hpp"

namespace faultrig::house {

struct Declaration {
  std::string name;
  bool overrides = false;  // it is called through a base class
};

struct Names {
  std::vector<Declaration> declared;  // including definitions
  std::vector<std::string> all;       // every occurrence of every identifier
};
Names names_in(const SourceFile& file);

}  // namespace faultrig::house
