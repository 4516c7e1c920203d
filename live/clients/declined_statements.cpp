#include "live/clients/declined_statements.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "checkers/strings.hpp"
#include "live/clients/conversation.hpp"

namespace faultrig::live {
namespace {

bool is_error_response(const Value& response) { return response.string_or("type", "") == "error"; }

Value ambiguous_result(const Value& result) {
  return error_response_body(ErrorCode::crash,
                             "the result " + result.to_string() + " may mean success or failure");
}

// Corrects the response to an update by what `learned` knows of the result `zero`.
Value complete_update(CasResponses& learned, const Value& zero, const CasResponses::Update& update,
                      bool is_cas, Value response) {
  if (is_cas && response == declined_with(zero)) {
    const std::optional<bool> acknowledges = learned.does_zero_acknowledge(update);
    if (!acknowledges) {
      response = ambiguous_result(zero);
    } else if (*acknowledges) {
      response = Value::map({{"type", "cas_ok"}});
    }
  } else if (is_cas && is_error_response(response)) {
    learned.note_refusal();
  }
  learned.end(update, !is_error_response(response));
  return response;
}

}  // namespace

bool is_declining_result(const std::string& type, const Value& result) {
  const bool is_below_one = result.is_integer() && result.as_integer() < 1;
  if (type == "acquire") return is_below_one || result.is_nil();
  if (type == "cas") return is_below_one || result == Value(false) || result.is_nil();
  // A number may be the new balance, or how many holders are left.
  return (type == "transfer" || type == "release") && result == Value(false);
}

bool is_redis_refusal(const std::vector<std::string>& words, const std::string& type,
                      const Value& reply) {
  if (words.empty()) return false;
  const std::string command = strings::lower_case(words.front());
  if (command.starts_with("eval") || command == "fcall") return is_declining_result(type, reply);
  if (type != "write" && type != "cas" && type != "acquire") return false;
  if (command.ends_with("setnx")) return reply == Value(0);
  const auto returns_old_value = [](const std::string& word) {
    return strings::lower_case(word) == "get";
  };
  return command == "set" && reply.is_nil() && std::ranges::none_of(words, returns_old_value);
}

Value declined_with(const Value& result) {
  return error_response_body(ErrorCode::precondition_failed,
                             "the result was " + result.to_string());
}

bool TransferFlags::declines(const Value& result) {
  constexpr int min_successes = 3;
  const std::lock_guard lock(mutex_);
  if (successes_ == 0) success_ = result;
  if (result == success_ && (result == Value(1) || result == Value(2))) {  // or two changed rows
    successes_ = std::min(successes_ + 1, min_successes);
    return false;
  }
  is_flag_ = is_flag_ && successes_ == min_successes &&
             (result.is_nil() || (result.is_integer() && result.as_integer() < 1));
  return is_flag_;
}

ZeroResults::Correction ZeroResults::begin(const Value& request) {
  const std::string type = request.string_or("type", "");
  if (type == "acquire") {
    return std::bind_front(&ZeroResults::complete_acquire, this, request.field_or_nil("key"));
  }
  if (type != "write" && type != "cas") return std::identity();
  return [this, is_cas = type == "cas", null = nulls_.begin(request),
          zero = zeros_.begin(request)](Value response) {
    response = complete_update(nulls_, Value(), null, is_cas, std::move(response));
    return complete_update(zeros_, 0, zero, is_cas, std::move(response));
  };
}

Value ZeroResults::complete_acquire(const Value& key, Value response) {
  const std::lock_guard lock(mutex_);
  if (!is_error_response(response)) granted_locks_.insert(key);
  if (response == declined_with(0) && !granted_locks_.contains(key)) return ambiguous_result(0);
  return response;
}

}  // namespace faultrig::live
