#include "checkers/history/short_text.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>
#include <vector>

namespace faultrig {
namespace {

// The texts have few letters, so that many begin alike, and zeros, which numbers end in.
rc::Gen<std::string> any_text() {
  return rc::gen::container<std::string>(rc::gen::element('\0', 'a', 'b', '\xff'));
}

RC_GTEST_PROP(ShortText, is_compared_as_any_text, ()) {
  const std::string a = *any_text(), b = *any_text();
  RC_ASSERT(is_same_text(a, b) == (a == b));
  RC_ASSERT(is_text_before(a, b) == (a < b));
  RC_ASSERT(is_same_text(a, a));
  RC_ASSERT(!is_text_before(a, a));
}

TEST(ShortText, of_every_length_is_read_whole) {
  const std::string letters = "12345678";
  for (std::size_t size = 1; size <= letters.size(); ++size) {
    std::uint64_t number = 0;
    for (std::size_t i = size; i > 0; --i) {
      number = (number << 8) | static_cast<unsigned char>(letters[i - 1]);
    }
    EXPECT_EQ(load_bytes(letters.data(), size), number) << size;
  }
}

}  // namespace
}  // namespace faultrig
