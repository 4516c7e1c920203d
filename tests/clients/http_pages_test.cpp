#include "live/clients/http_pages.hpp"

#include <gtest/gtest.h>

namespace faultrig::live {
namespace {

std::string page_after(const std::string& link, const std::string& body = "[]") {
  HttpResponse answer{200, body, ""};
  answer.link = link;
  return next_page_of(answer, "/v1/orders?page=1");
}

TEST(HttpPages, the_next_page_is_on_the_same_node) {
  EXPECT_EQ(page_after(R"(</a>; rel="prev", <https://host:1/b?p=2>; rel="next last")"), "/b?p=2");
  EXPECT_EQ(page_after("<?page=2>; REL=next"), "/v1/orders?page=2");
  EXPECT_EQ(page_after(R"(</b>; rel = "next")"), "/b");
  EXPECT_EQ(page_after("", R"({"next": "orders?page=2"})"), "/v1/orders?page=2");
  EXPECT_EQ(page_after("<more#top>; rel=next"), "/v1/more");
  EXPECT_EQ(page_after(R"(</next>; rel="last")"), "");
  EXPECT_EQ(page_after("", R"({"next": "http://host/v1/orders?page=2"})"), "/v1/orders?page=2");
  EXPECT_EQ(page_after("", R"({"_links": {"next": {"href": "/b"}}})"), "/b");
  EXPECT_EQ(page_after("", R"({"@odata.nextLink": "/b"})"), "/b");
  EXPECT_EQ(page_after("", R"({"next_page": "/b"})"), "/b");
  EXPECT_EQ(page_after("", R"({"next_page": 2, "meta": {"next": "/b"}})"), "/b");
  EXPECT_EQ(page_after("", R"({"link": [{"relation": "next", "url": "/b"}]})"), "/b");
  EXPECT_EQ(page_after("", R"({"links": [{"rel": "self"}, {"rel": "next", "href": "/b"}]})"), "/b");
  EXPECT_EQ(page_after("", R"({"links": [{"rel": "last", "href": "/next"}]})"), "");
  EXPECT_EQ(page_after("", R"({"next": null})"), "");
  EXPECT_EQ(page_after("", R"({"next": "a-cursor"})"), "");
  EXPECT_EQ(page_after("", R"({"next": "/b\r\nHeader: 1"})"), "");
}

TEST(HttpPages, a_repeat_on_two_pages_counts_once_the_list_is_stable) {
  PageJoiner joiner;
  const auto before = joiner.version();
  EXPECT_EQ(joiner.join({{3, 2, 3}, {2, 1}}, before), (Value::List{3, 2, 3, 1}));
  // A concurrent read may have seen the same insert.
  EXPECT_EQ(joiner.join({{3, 2, 3}, {2, 1}}, before), (Value::List{3, 2, 3, 1}));
  EXPECT_EQ(joiner.join({{3, 2, 3}, {2, 1}}, joiner.version()), (Value::List{3, 2, 3, 2, 1}));
}

TEST(HttpPages, cached_pages_may_overlap_for_a_while) {
  PageJoiner joiner;
  for (int read = 0; read < 3; ++read) {
    EXPECT_EQ(joiner.join({{5, 4, 3}, {4, 3, 2}, {1}}, joiner.version()),
              (Value::List{5, 4, 3, 2, 1}));
  }
  for (int read = 0; read < 3; ++read) {
    EXPECT_EQ(joiner.join({{6, 5, 4}, {4, 3, 2}, {1}}, joiner.version()),
              (Value::List{6, 5, 4, 3, 2, 1}));
  }
  joiner.join({{6, 5, 4}, {3, 5, 2}}, joiner.version());
  EXPECT_EQ(joiner.join({{6, 5, 4}, {3, 5, 2}}, joiner.version()), (Value::List{6, 5, 4, 3, 5, 2}));
}

TEST(HttpPages, an_overlap_is_a_duplicate_if_new_rows_come_last) {
  PageJoiner joiner;
  joiner.join({{1, 2}, {2, 3}, {4}}, joiner.version());
  joiner.join({{1, 2}, {2, 3}, {4, 5}}, joiner.version());
  EXPECT_EQ(joiner.join({{1, 2}, {2, 3}, {4, 5}}, joiner.version()),
            (Value::List{1, 2, 2, 3, 4, 5}));
}

TEST(HttpPages, ids_tell_a_row_that_is_repeated_from_a_duplicate) {
  EXPECT_EQ(row_ids_in(R"({"rows": [{"id": 7, "n": 1}, {"id": 8, "n": 2}]})", "rows.*.n"),
            (Value::List{7, 8}));
  EXPECT_TRUE(row_ids_in(R"([{"id": 7}])", "*.id").empty());
  EXPECT_TRUE(row_ids_in(R"([{"n": 7}])", "*.n").empty());
  PageJoiner joiner;
  EXPECT_EQ(joiner.join({{1, 2}, {2, 1}}, joiner.version(), {7, 8, 8, 9}), (Value::List{1, 2, 1}));
}

TEST(HttpPages, a_duplicate_may_keep_its_id) {
  PageJoiner joiner;
  EXPECT_EQ(joiner.join({{1, 1}, {2}}, joiner.version(), {7, 7, 8}), (Value::List{1, 1, 2}));
  const auto read = [&] {
    return joiner.join({{1, 2}, {2, 3}, {1}}, joiner.version(), {7, 8, 8, 9, 7});
  };
  EXPECT_EQ(read(), (Value::List{1, 2, 3}));  // the list may have changed between its pages
  EXPECT_EQ(read(), (Value::List{1, 2, 3, 1}));
}

TEST(HttpPages, a_cursor_may_include_its_own_row) {
  PageJoiner joiner;
  for (int read = 0; read < 3; ++read) {
    EXPECT_EQ(joiner.join({{1, 2}, {2, 3}, {}, {3}}, joiner.version()), (Value::List{1, 2, 3}));
  }
}

TEST(HttpPages, empty_pages_are_followed_until_they_seem_endless) {
  PageJoiner joiner;
  for (int page = 0; page < 15; ++page) EXPECT_TRUE(joiner.follows_empty_page());
  joiner.note_end_of_empty_pages();
  for (int page = 0; page < 20; ++page) EXPECT_TRUE(joiner.follows_empty_page());
  EXPECT_FALSE(joiner.follows_empty_page());
}

}  // namespace
}  // namespace faultrig::live
