#include "runner/service_mistakes.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

TEST(ServiceMistakes, include_a_missing_module_or_variable_in_each_language) {
  for (const char* report :
       {"ModuleNotFoundError: No module named 'psycopg'",
        "Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'pg' imported from /app/w.mjs",
        "w.rb:2:in `require': cannot load such file -- pg (LoadError)",
        "w.rb:2:in `fetch': key not found: \"REDIS_URL\" (KeyError)",
        "Can't locate DBI.pm in @INC (you may need to install the DBI module)",
        "java.lang.NoClassDefFoundError: org/postgresql/Driver",
        "Uncaught Error: Failed opening required 'vendor/autoload.php'"}) {
    EXPECT_TRUE(names_missing_variable_or_module(report)) << report;
  }
}

TEST(ServiceMistakes, do_not_include_a_missing_field_or_method) {
  for (const char* report :
       {"KeyError: 'amount'", "w.rb:9:in `fetch': key not found: \"EUR\" (KeyError)",
        "Can't locate object method \"run\" via package \"Job\"",
        "java.lang.NoClassDefFoundError: Could not initialize class shop.Prices"}) {
    EXPECT_FALSE(names_missing_variable_or_module(report)) << report;
  }
}

}  // namespace
}  // namespace faultrig
