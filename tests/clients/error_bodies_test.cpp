#include "live/clients/error_bodies.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/listed_rows.hpp"

namespace faultrig::live {
namespace {

TEST(ErrorBodies, a_deletion_time_may_be_a_number) {
  EXPECT_TRUE(reports_deleted_row(R"({"deleted_at": 1798890000})"));
  EXPECT_TRUE(reports_deleted_row(R"({"deletedAt": 1798890000.25})"));
  EXPECT_TRUE(reports_deleted_row(R"({"deleted_at": "Sun, 03 Jan 2027 06:53:18 GMT"})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted_at": "Thu, 01 Jan 1970 02:00:00 GMT"})"));
  EXPECT_TRUE(reports_deleted_row(R"({"DeletedAt": {"Time": "2027-01-03", "Valid": true}})"));
  EXPECT_FALSE(reports_deleted_row(R"({"DeletedAt": {"Time": "0001-01-01", "Valid": false}})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted_at": 0})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted": false, "deleted_at": "2038-01-19"})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted_at": null})"));
}

TEST(ErrorBodies, a_request_to_try_again_is_no_duplicate) {
  EXPECT_TRUE(reports_failure(R"({"ok": false, "error": "lock already held"})"));
  EXPECT_TRUE(reports_failure(R"({"ok": false, "error": "a lease exists, try again"})"));
  EXPECT_FALSE(reports_failure(R"({"ok": false, "error": "order already exists"})"));
}

TEST(ErrorBodies, errors_may_be_listed_by_field) {
  EXPECT_TRUE(reports_errors(R"({"errors": {"base": ["could not save"]}})"));
  EXPECT_FALSE(reports_errors(R"({"errors": {"base": [], "count": 0}})"));
  EXPECT_FALSE(reports_errors(R"({"errors": {"order": ["has already been taken"]}})"));
}

TEST(ErrorBodies, an_object_hides_duplicates_only_if_its_keys_are_the_elements) {
  EXPECT_TRUE(is_keyed_by_element(R"({"all": {"7": {"n": 7}, "9": {"n": "9"}}})", "all.*.n"));
  EXPECT_FALSE(is_keyed_by_element(R"({"7": {"n": 7}, "8": {"n": 7}})", "*.n"));
  EXPECT_FALSE(is_keyed_by_element(R"([{"n": 0}])", "*.n"));
}

TEST(ErrorBodies, an_empty_or_earlier_error_is_no_failure) {
  EXPECT_FALSE(reports_failure(R"({"error": {"code": 0, "message": ""}})"));
  EXPECT_TRUE(reports_failure(R"({"error": {"code": 0, "message": "no connection"}})"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"ok": true, "last_decline": "insufficient_funds"})"));
}

TEST(ErrorBodies, a_failed_attempt_is_no_duplicate_wherever_the_rows_are) {
  const std::string failed = R"({"n":1,"status":"failed"})", paid = R"({"n":1,"status":"paid"})";
  const std::string nested = R"([{"rows":[)" + failed + "," + paid + "]}]";
  for (const char* path : {"*.rows.*.n", "0.rows.*.n"})
    EXPECT_EQ(without_failed_attempts(nested, path), R"([{"rows":[)" + paid + "]}]");
  EXPECT_EQ(without_failed_attempts(R"({"7":)" + failed + R"(,"8":)" + paid + "}", "*.n"),
            "[" + paid + "]");
}

TEST(ErrorBodies, a_row_that_is_not_applied_has_failed_only_beside_applied_ones) {
  const std::string waiting = R"([{"applied":false,"n":1},{"applied":false,"n":1}])";
  EXPECT_EQ(without_failed_attempts(waiting, "*.n"), waiting);
  EXPECT_TRUE(failed_elements(waiting, "*.n").empty());
  EXPECT_EQ(without_failed_attempts(R"([{"applied":true,"n":1},{"applied":false,"n":1}])", "*.n"),
            R"([{"applied":true,"n":1}])");
}

// Returns how often the list shows element 1, without its failed attempts.
std::ptrdiff_t effects_in(const std::string& first, const std::string& second, const char* path) {
  const std::string body = without_failed_attempts("[" + first + "," + second + "]", path);
  const Value elements = value_at_json_path(parse_json(body), path).value_or(Value());
  return std::ranges::count(elements.to_string(), '1');
}

TEST(ErrorBodies, a_row_has_its_own_status_and_not_that_of_a_record_inside_it) {
  const auto row = [](const std::string& own, const std::string& inner) {
    return R"({"status":")" + own + R"(","order":{"n":1,"status":")" + inner + R"("}})";
  };
  EXPECT_EQ(effects_in(row("succeeded", "error"), row("succeeded", "error"), "*.order.n"), 2);
  EXPECT_EQ(effects_in(row("failed", "paid"), row("succeeded", "paid"), "*.order.n"), 1);
  EXPECT_EQ(effects_in(row("pending", "paid"), row("succeeded", "paid"), "*.order.n"), 1);
  EXPECT_EQ(effects_in(row("ok", "failed"), row("ok", "paid"), "*.order.n"), 1);
  EXPECT_EQ(effects_in(row("open", "failed"), row("open", "paid"), "*.order.n"), 1);
  EXPECT_EQ(effects_in(R"({"status":"success","data":{"n":1,"status":"failed"}})",
                       R"({"status":"success","data":{"n":1}})", "*.data.n"),
            1);
}

TEST(ErrorBodies, items_share_the_status_of_their_row) {
  const std::string paid = R"({"status":"paid","items":[{"n":1}]})";
  EXPECT_EQ(effects_in(R"({"status":"failed","items":[{"n":1}]})", paid, "*.items.*.n"), 1);
  EXPECT_EQ(effects_in(paid, paid, "*.items.*.n"), 2);
  EXPECT_EQ(effects_in(R"({"status":"canceled","items":[{"n":1,"status":"succeeded"}]})", paid,
                       "*.items.*.n"),
            2);
  EXPECT_EQ(effects_in(R"({"status":"canceled","items":[{"n":1},{"n":1}]})", R"({"items":[]})",
                       "*.items.*.n"),
            2);
}

TEST(ErrorBodies, a_status_may_be_wrapped_or_a_column) {
  EXPECT_EQ(effects_in(R"({"n":1,"status":{"S":"failed"}})", R"({"n":1})", "*.n"), 1);
  EXPECT_EQ(effects_in(R"({"n":1,"status":"CHARGE_STATUS_SKIPPED"})", R"({"n":1})", "*.n"), 1);
  EXPECT_EQ(effects_in(R"({"n":1,"status":"MAIL_SKIPPED"})", R"({"n":1})", "*.n"), 2);
  EXPECT_EQ(effects_in(R"({"n":1,"attributes":{"status":"skipped"}})", R"({"n":1})", "*.n"), 1);
  EXPECT_EQ(effects_in(R"([1,"failed"])", R"([1,"paid"])", "*.0"), 1);
  EXPECT_EQ(effects_in(R"([1,"paid"])", R"([1,"paid"])", "*.0"), 2);
}

TEST(ErrorBodies, a_canceled_row_that_was_paid_is_uncertain_unless_refunded) {
  for (const bool is_refunded : {false, true}) {
    std::vector<MarkedRow> uncertain;
    const std::string refunded = is_refunded ? "true" : "false";
    without_failed_attempts(
        R"([{"n":1},{"n":1,"status":"canceled","paid":true,"refunded":)" + refunded + "}]", "*.n",
        &uncertain);
    EXPECT_EQ(uncertain.empty(), is_refunded);
  }
}

TEST(ErrorBodies, a_canceled_row_may_say_in_other_words_that_it_was_paid) {
  const auto is_uncertain = [](const std::string& fields) {
    std::vector<MarkedRow> uncertain;
    without_failed_attempts(R"([{"n":1},{"n":1,"status":"canceled",)" + fields + "}]", "*.n",
                            &uncertain);
    return !uncertain.empty();
  };
  EXPECT_TRUE(is_uncertain(R"("isPaid":true)"));
  EXPECT_TRUE(is_uncertain(R"("amount_paid":1200)"));
  EXPECT_TRUE(is_uncertain(R"("payment_status":"paid","amount_refunded":"0.00")"));
  EXPECT_FALSE(is_uncertain(R"("payment_status":"paid","amount_refunded":"12.00")"));
  EXPECT_FALSE(is_uncertain(R"("amount_paid":0,"order_status":"paid")"));
}

TEST(ErrorBodies, a_row_with_a_failed_and_a_successful_status_is_uncertain) {
  const auto is_uncertain = [](const std::string& rows, const char* path) {
    std::vector<MarkedRow> uncertain;
    without_failed_attempts(rows, path, &uncertain);
    return !uncertain.empty();
  };
  EXPECT_TRUE(is_uncertain(R"([{"n":1},{"n":1,"status":{"pay":"paid","mail":"failed"}}])", "*.n"));
  EXPECT_FALSE(is_uncertain(R"([{"n":1},{"n":1,"status":{"id":3,"name":"failed"}}])", "*.n"));
  EXPECT_TRUE(is_uncertain(R"([[1,"captured","sent"],[1,"captured","skipped"]])", "*.0"));
  EXPECT_FALSE(is_uncertain(R"([[1,"captured","sent"],[1,"failed","skipped"]])", "*.0"));
}

TEST(ErrorBodies, a_row_flagged_as_a_duplicate_may_still_be_a_second_charge) {
  for (const std::string status : {"captured", "ignored"}) {
    std::vector<MarkedRow> uncertain;
    without_failed_attempts(R"([{"n":1},{"n":1,"is_duplicate":true,"status":")" + status + "\"}]",
                            "*.n", &uncertain);
    EXPECT_EQ(uncertain.size(), status == "captured" ? 1U : 0U);
  }
}

TEST(ErrorBodies, a_flag_may_be_a_number_or_text) {
  const std::string done = R"({"n":1,"success":1})";
  for (const std::string flag : {"0", R"("0")", R"("f")"})
    EXPECT_EQ(effects_in(R"({"n":1,"success":)" + flag + "}", done, "*.n"), 1) << flag;
  EXPECT_EQ(effects_in(R"({"n":1,"duplicate":1})", done, "*.n"), 1);
  EXPECT_EQ(effects_in(R"({"n":1,"failed":1})", done, "*.n"), 2);
  EXPECT_EQ(effects_in(done, done, "*.n"), 2);
}

TEST(ErrorBodies, only_rows_from_before_the_first_update_may_lack_the_field) {
  OldRowsWithoutField rows;
  const auto read = [&](const char* body) {
    return value_at_json_path(rows.fill_in(parse_json(body), "*.doc.n"), "*.doc.n");
  };
  const Value old_row = read(R"([{"id":"design"}])").value().as_list().at(0);
  EXPECT_TRUE(old_row.is_string());
  rows.note_update();
  EXPECT_EQ(read(R"([{"id":"design"},{"doc":{"n":2}}])"), Value::list({old_row, 2}));
  EXPECT_EQ(read(R"([{"id":"design"},{"doc":{"m":2}}])"), std::nullopt);
}

TEST(ErrorBodies, a_failure_is_an_acknowledgment_only_if_the_request_has_already_taken_effect) {
  EXPECT_TRUE(reports_failure(R"({"success":false,"message":"We have already been notified."})"));
  EXPECT_TRUE(reports_failure(R"({"success":false,"message":"3 attempts already, giving up"})"));
  EXPECT_FALSE(reports_failure(R"({"success":false,"message":"Order has already been placed"})"));
  EXPECT_FALSE(reports_failure(R"({"success":false,"error":"ALREADY_PROCESSED"})"));
}

TEST(ErrorBodies, what_has_already_happened_to_a_resource_is_no_duplicate) {
  EXPECT_FALSE(mentions_duplicate("transaction has already been committed or rolled back"));
  EXPECT_FALSE(mentions_duplicate("the client was already released to the pool"));
  EXPECT_FALSE(mentions_duplicate(R"({"ok":false,"error":"duplicate check: EOF"})"));
  EXPECT_FALSE(mentions_duplicate("cannot tell whether it exists: connection refused"));
  EXPECT_TRUE(mentions_duplicate(R"({"error":"already charged","status":"failed"})"));
}

TEST(ErrorBodies, a_failed_attempt_may_be_on_another_page) {
  std::vector<Value::List> pages = {{1, 2}, {1, 2, 3}};
  Value::List ids = {10, 11, 12, 13, 14};
  std::vector<MarkedRow> uncertain;
  drop_failed_attempts(
      {R"([{"n":1,"status":"failed"},{"n":2}])", R"([{"n":1},{"n":2},{"n":3,"status":"failed"}])"},
      "*.n", pages, ids, uncertain);
  EXPECT_EQ(pages, (std::vector<Value::List>{{2}, {1, 2, 3}}));
  EXPECT_EQ(ids, (Value::List{11, 12, 13, 14}));
}

TEST(ErrorBodies, a_row_may_have_its_own_words_for_a_failure) {
  for (const std::string mark : {R"("paid":false)", R"("paymentStatus":"CARD_DECLINED")",
                                 R"("attributes":{"status":"failed"})"}) {
    EXPECT_EQ(without_failed_attempts(R"([{"n":1},{"n":1,)" + mark + "}]", "*.n"), R"([{"n":1}])");
  }
}

TEST(ErrorBodies, marks_about_something_else_do_not_count) {
  EXPECT_FALSE(reports_deleted_row(R"({"value": 1, "author": {"deleted": true}})", "value"));
  EXPECT_TRUE(reports_deleted_row(R"({"Post": {"value": 1, "deleted": true}})", "Post.value"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"warning": "insufficient balance for the next one"})"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"status": "completed", "next": "insufficient funds"})"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"status": "posted", "next": "insufficient funds"})"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"fee": {"reason": "waived: insufficient balance"}})"));
  EXPECT_FALSE(reports_lack_of_funds(R"({"id": 7, "mode": "reject_if_insufficient_funds"})"));
  EXPECT_TRUE(reports_lack_of_funds(R"({"message": "insufficient funds"})"));
  EXPECT_TRUE(may_report_transfer(R"({"message": "Transfer done. Not enough money for more."})"));
  EXPECT_TRUE(may_report_transfer(R"({"ok": true, "text": "Moved 5; insufficient funds left"})"));
  EXPECT_TRUE(may_report_transfer(R"({"status": "success", "round_up": "insufficient_funds"})"));
  EXPECT_TRUE(may_report_transfer(R"({"ok": true, "tip": {"error": "insufficient funds"}})"));
  EXPECT_FALSE(may_report_transfer(R"({"status": "ok", "data": {"code": "insufficient_funds"}})"));
  EXPECT_FALSE(may_report_transfer(R"({"ok": true, "result": "insufficient_funds"})"));
  EXPECT_FALSE(may_report_transfer(R"({"ok": true, "text": "Not sent: insufficient funds"})"));
  EXPECT_EQ(without_failed_attempts(R"([{"node":{"n":1,"status":"failed"}},{"node":{"n":1}}])",
                                    "*.node.n"),
            R"([{"node":{"n":1}}])");
  for (const std::string mark :
       {R"("receipt":{"status":"rejected"})", R"("paid":true,"mail_status":"failed")"}) {
    const std::string rows = R"([{"n":1},{"n":1,)" + mark + "}]";
    EXPECT_EQ(without_failed_attempts(rows, "*.n"), rows);
  }
}

}  // namespace
}  // namespace faultrig::live
