#include "targets/kit/observers.hpp"

#include <gtest/gtest.h>

#include "checkers/history/value.hpp"

namespace faultrig {
namespace {

struct Somebody {
  std::string name() const { return "n1"; }
};

TEST(Report, PutsThePartsIntoTheWords) {
  Findings findings;
  report(findings, "lost-value", {"nothing was left"}, "{} drops {} of key {}, which {} has",
         Somebody(), 5, Value::list({"a{}"}), "n2");
  report(findings, "lost-value", {}, "only the first of a property counts");
  ASSERT_EQ(findings.violations().size(), 1u);
  EXPECT_EQ(findings.violations()[0].what, R"(n1 drops 5 of key ["a{}"], which n2 has)");
  EXPECT_EQ(findings.violations()[0].circumstances, std::vector<std::string>{"nothing was left"});
}

}  // namespace
}  // namespace faultrig
