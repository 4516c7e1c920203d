#include "workloads/client_timeouts.hpp"

#include <fmt/format.h>

#include <utility>

#include "checkers/strings.hpp"
#include "workloads/forwarding_codec.hpp"

namespace faultrig {
namespace {

// A server that gives up on a lock or a statement has rolled back, and a request for which no
// connection was made was never sent.
bool is_indefinite_timeout(const std::string& text) {
  const std::string lower = strings::lower_case(text);
  return strings::contains_any(lower, {"timed out", "timeout", "timedout", "deadline exceeded"}) &&
         !strings::contains_any(lower, {"lock", "statement timeout", "connect ",
                                        "connect:", "connecttimeout", "connecting"});
}

class WithUnknownTimeouts final : public ForwardingCodec {
 public:
  WithUnknownTimeouts(std::unique_ptr<ClientCodec> inner, std::shared_ptr<std::int64_t> count)
      : ForwardingCodec(std::move(inner)), count_(std::move(count)) {}

  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    if (completion.outcome == Outcome::fail && !is_idempotent(invocation) &&
        is_indefinite_timeout(body.string_or("text", ""))) {
      completion.outcome = Outcome::info;
      ++*count_;
    }
    return completion;
  }

 private:
  std::shared_ptr<std::int64_t> count_;
};

}  // namespace

std::shared_ptr<const std::int64_t> treat_timeouts_as_unknown(Workload& workload) {
  auto count = std::make_shared<std::int64_t>(0);
  workload.codec = std::make_unique<WithUnknownTimeouts>(std::move(workload.codec), count);
  return count;
}

std::string describe_misreported_timeouts(std::int64_t count) {
  if (count == 0) return "";
  return fmt::format(
      "the client program reported the timeout of {} update{} as a definite failure, which the "
      "history shows as an unknown outcome; respond with error 0 unless the request was never sent",
      count, count == 1 ? "" : "s");
}

}  // namespace faultrig
