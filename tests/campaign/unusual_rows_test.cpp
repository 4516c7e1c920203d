#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>

#include "checkers/strings.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

// In a row's text, `@` stands for its element and `#` for its own number.
std::string list_with(const std::string& ordinary, const std::vector<std::string>& rows_of_0,
                      int others = 30) {
  std::vector<std::string> rows;
  const auto add = [&](const std::string& row, int element) {
    rows.push_back(strings::replace_all(strings::replace_all(row, "@", std::to_string(element)),
                                        "#", std::to_string(rows.size() + 1)));
  };
  for (const std::string& row : rows_of_0) add(row, 0);
  for (int element = 1; element <= others; ++element) add(ordinary, element);
  return fmt::format("[{}]", fmt::join(rows, ","));
}

std::string difference(const std::string& ordinary, const std::string& extra) {
  const std::string row = R"({"id":#,"n":@,)" + ordinary + "}";
  const auto found =
      find_unusual_rows({list_with(row, {R"({"id":#,"n":@,)" + extra + "}", row})}, "*.n");
  return found.empty() ? "" : found.at(0);
}

TEST(UnusualRows, two_paid_rows_are_a_duplicate_even_if_most_rows_have_another_status) {
  const std::string paid = R"({"n":@,"status":"paid"})", open = R"({"n":@,"status":"open"})";
  EXPECT_TRUE(find_unusual_rows({list_with(open, {paid, paid})}, "*.n").empty());
}

TEST(UnusualRows, any_mark_that_other_requests_lack_puts_a_duplicate_in_doubt) {
  const std::vector<std::array<std::string, 3>> marks = {
      {R"("deletedAt":null)", R"("deletedAt":"2027-01-09")", "deletedAt"},
      {R"("payment":{"status":"ok"})", R"("payment":{"status":"failed"})", "payment.status"},
      {R"("zustand":"gebucht")", R"("zustand":"storniert")", "zustand"},
      {R"("status":1)", R"("status":3)", "status"},
      {R"("charge":"ch_#")", R"("charge":null)", "charge"},
      {R"("amount":#)", R"("amount":-#)", "amount"},
      {R"("errors":[])", R"("errors":["timeout"])", "errors"},
      {R"("amount":#.5)", R"("amount":-#.5)", "amount"},
      {R"("text":"Payment for order @")", R"("text":"Refund for order @")", "text"},
      {R"("status":"paid","type":"sale")", R"("status":"paid","type":"refund")", "type"},
      {R"("status":"paid","amount":5)", R"("status":"paid","amount":-5)", "amount"},
      {R"("price":5,"sms":"sent")", R"("price":5,"sms":"held")", "sms"},
      {R"("status":"succeeded","sent":1)", R"("status":"succeeded","sent":0)", "sent"},
      {R"("at":"1:00","status":"paid")", R"("at":"1:00","status":"held")", "status"},
      {R"("status":"paid","object":"charge")", R"("status":"paid","object":"credit")", "object"},
      {R"("status":"paid","for":"order")", R"("status":"paid","for":"a refund")", "for"},
      {R"("status":"sent")", R"("status":"sent","error_code":30003)", "error_code"},
      {R"("status":"sent","bounced":false)", R"("status":"sent","bounced":true)", "bounced"},
      {R"("preview":false)", R"("preview":true)", "preview"},
      {R"("entries":2)", R"("entries":0)", "entries"},
      {R"("source":"checkout")", R"("source":"refund")", "source"},
      {R"("state":"done")", R"("state":"retry")", "state"},
      {R"("job":{"id":#})", R"("job":{"id":#,"error":"timeout"})", "job.error"},
      {R"("live":true)", R"("live":false)", "live"},
      {R"("PaidAt":"2027-01-0#")", R"("PaidAt":"0001-01-01T00:00:00Z")", "PaidAt"},
      {R"("mail":"sent")", R"("mail":"bounced")", "mail"}};
  for (const auto& [ordinary, extra, field] : marks)
    EXPECT_TRUE(strings::contains(difference(ordinary, extra), "`" + field + "`")) << extra;
}

TEST(UnusualRows, a_second_effect_may_differ_in_its_id_time_origin_and_receipt) {
  const std::vector<std::array<std::string, 2>> effects = {
      {R"("status":"paid")", R"("status":"paid")"},
      {R"("at":"12:00")", R"("at":"12:01")"},
      {R"("status":"paid","invoice":#)", R"("status":"paid","last_error":"lease expired")"},
      {R"("status":"paid","due":0)", R"("status":"paid","due":-5)"},
      {R"("status":"sent","by":"new")", R"("status":"sent","by":"retry","previous_status":"x")"},
      {R"("trigger":"request")", R"("trigger":"retry")"},
      {R"("recovered":false)", R"("recovered":true)"},
      {R"("balance_before":0)", R"("balance_before":5)"},
      {R"("previous_status":"new")", R"("previous_status":"failed")"},
      {R"("job":{"id":@})", R"("job":{"id":@,"failed_at":"12:00"})"},
      {R"("pid":40)", R"("pid":52)"},
      {R"("retries":0)", R"("retries":2)"},
      {R"("worker":"main")", R"("worker":"spare")"},
      {R"("redelivered":false)", R"("redelivered":true)"},
      {R"("amount":5,"mail":"sent")", R"("amount":5,"mail":"skipped")"}};
  for (const auto& [ordinary, extra] : effects) EXPECT_EQ(difference(ordinary, extra), "") << extra;
}

TEST(UnusualRows, two_ordinary_rows_are_a_duplicate_beside_an_unusual_one) {
  const std::string paid = R"({"n":@,"is":"paid"})", odd = R"({"n":@,"is":"odd"})";
  EXPECT_EQ(find_unusual_rows({list_with(paid, {odd, odd, paid})}, "*.n").size(), 1);
  EXPECT_EQ(find_unusual_rows({list_with(paid, {odd, paid, paid})}, "*.n").size(), 0);
}

TEST(UnusualRows, a_kind_of_row_that_also_occurs_alone_may_still_be_an_attempt) {
  const std::string ok = R"({"n":@,"code":0})", failed = R"({"n":@,"code":91})";
  const std::string alone = list_with(R"({"n":10@,"code":91})", {}, 15);
  EXPECT_EQ(find_unusual_rows({list_with(ok, {failed, failed, ok}), alone}, "*.n").size(), 1);
  EXPECT_EQ(find_unusual_rows({list_with(ok, {failed, ok, ok}), alone}, "*.n").size(), 0);
}

TEST(UnusualRows, each_effect_may_get_another_of_the_usual_words) {
  const std::string road = R"({"n":@,"carrier":"road"})", air = R"({"n":@,"carrier":"air"})";
  const std::string others = list_with(R"({"n":10@,"carrier":"air"})", {}, 15);
  EXPECT_TRUE(find_unusual_rows({list_with(road, {road, air}), others}, "*.n").empty());
}

TEST(UnusualRows, a_step_may_be_repeated_where_every_request_has_several) {
  const std::string call = R"({"n":@,"step":"call"})", charge = R"({"n":@,"step":"charge"})";
  const std::string complete = call + "," + charge;
  for (const auto& rows : {std::vector{call, call, charge}, std::vector{call, call}})
    EXPECT_TRUE(find_unusual_rows({list_with(complete, rows)}, "*.n").contains(0));
}

TEST(UnusualRows, a_field_whose_words_all_differ_is_no_mark) {
  std::string rows = R"({"n":0,"token":"zz"})";
  for (char letter = 'a'; letter <= 'z'; ++letter)
    rows += fmt::format(R"(,{{"n":{},"token":"{}"}})", letter - 'a', letter);
  EXPECT_TRUE(find_unusual_rows({"[" + rows + "]"}, "*.n").empty());
}

TEST(UnusualRows, the_mark_may_be_around_the_row_in_a_column_or_on_another_page) {
  const std::string order = R"({"gone":false,"items":[{"n":@}]})";
  const std::string gone = R"({"gone":true,"items":[{"n":@}]})";
  EXPECT_EQ(find_unusual_rows({list_with(order, {order}), list_with("", {gone}, 0)}, "*.items.*.n")
                .size(),
            1);
  const std::string tuple = R"([@,"done"])";
  EXPECT_EQ(find_unusual_rows({list_with(tuple, {tuple, R"([@,"lapsed"])"})}, "*.0").size(), 1);
}

TEST(UnusualRows, the_fields_of_a_page_are_not_those_of_its_rows) {
  const std::string row = R"({"n":@})";
  EXPECT_TRUE(find_unusual_rows({R"({"more":true,"rows":)" + list_with(row, {row}) + "}",
                                 R"({"more":false,"rows":[{"n":0}]})"},
                                "rows.*.n")
                  .empty());
}

TEST(UnusualRows, without_a_control_rows_are_compared_with_each_other) {
  const std::string ledger = R"({"n":@,"side":"debit"},{"n":@,"side":"credit"})";
  const auto found = find_unusual_rows({list_with(ledger, {ledger, ledger})}, "*.n");
  EXPECT_FALSE(found.contains(0));
  EXPECT_EQ(found.at(1), R"(`side` is "debit" in one and "credit" in another)");
  const std::string twice = R"({"n":@,"id":#},{"n":@,"id":#0})";
  EXPECT_TRUE(find_unusual_rows({list_with(twice, {})}, "*.n").empty());
}

}  // namespace
}  // namespace faultrig
