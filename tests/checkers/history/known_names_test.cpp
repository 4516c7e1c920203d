#include "checkers/history/short_text.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace faultrig {
namespace {

// There are more names than it keeps at hand.
RC_GTEST_PROP(KnownNames, finds_what_the_map_would, ()) {
  const auto names = *rc::gen::container<std::vector<std::string>>(
      rc::gen::container<std::string>(rc::gen::element('a', 'b', 'c')));
  std::map<std::string, int> counts{{"a", 0}}, expected = counts;
  KnownNames known(counts);
  for (const std::string& name : names) {
    const bool is_new = !expected.contains(name);
    ++expected[name];
    const auto [count, was_made] = known.entry(name);
    ++count;
    RC_ASSERT(was_made == is_new);
  }
  RC_ASSERT(counts == expected);
}

}  // namespace
}  // namespace faultrig
