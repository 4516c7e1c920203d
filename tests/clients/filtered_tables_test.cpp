#include "live/clients/filtered_tables.hpp"

#include <gtest/gtest.h>

namespace faultrig::live {
namespace {

TEST(FilteredTables, are_those_of_a_query_with_a_condition) {
  using Tables = std::vector<std::string>;
  EXPECT_EQ(filtered_tables("SELECT n FROM shipped GROUP BY n HAVING count(*) > 1"),
            Tables{"shipped"});
  EXPECT_EQ(filtered_tables("select 1 from (select n from shop.\"Orders\") o\nleft join lines l "
                            "using (n) where n in (select n from lines);"),
            (Tables{"shop.\"Orders\"", "lines"}));
  EXPECT_EQ(
      filtered_tables("SELECT a, b FROM topics t, `consumer lag` c WHERE f(x, y) ORDER BY a, b"),
      (Tables{"topics", "`consumer lag`"}));
  EXPECT_EQ(filtered_tables("SELECT a FROM (p JOIN q USING (x, y)), (SELECT c, d FROM r) s, u"),
            (Tables{"p", "q", "r", "u"}));
  EXPECT_EQ(filtered_tables("SELECT id FROM dead_letters"), Tables{});
  EXPECT_EQ(filtered_tables("SELECT 1 WHERE a IS DISTINCT FROM 'x'"), Tables{});
}

}  // namespace
}  // namespace faultrig::live
