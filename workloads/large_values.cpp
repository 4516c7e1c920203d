#include "workloads/large_values.hpp"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "harness/random.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

class LargeValues final : public ForwardingCodec {
 public:
  LargeValues(std::unique_ptr<ClientCodec> codec, std::size_t bytes)
      : ForwardingCodec(std::move(codec)), bytes_(bytes) {}

  Value request(const Invocation& invocation) const override {
    Value::Map fields = ForwardingCodec::request(invocation).as_map();
    for (auto& [name, value] : fields) {
      if (name == "value" || name == "from" || name == "to" || name == "msg") value = padded(value);
      if (name == "txn") value = padded_transaction(value);
    }
    return Value(std::move(fields));
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    return ForwardingCodec::reply(invocation, unpadded(body));
  }

 private:
  // The letters depend on the number, so a mixture of two values is detected, and they compress
  // badly.
  std::string text_of(std::int64_t number) const {
    std::string text = fmt::format("{}:", number);
    Random rng(static_cast<std::uint64_t>(number));
    for (std::uint64_t bits = 0; text.size() < bytes_; bits >>= 4U) {
      if (bits == 0) bits = rng.next();
      text += static_cast<char>('a' + (bits & 15U));
    }
    return text;
  }

  Value padded(const Value& value) const {
    return value.is_integer() ? Value(text_of(value.as_integer())) : value;
  }

  Value padded_transaction(const Value& transaction) const {
    Value::List steps;
    for (const Value& step : transaction.as_list()) {
      Value::List parts = step.as_list();
      parts.back() = padded(parts.back());
      steps.emplace_back(std::move(parts));
    }
    return Value(std::move(steps));
  }

  Value unpadded(const Value& value) const {
    if (value.is_list()) {
      Value::List items;
      for (const Value& item : value.as_list()) items.push_back(unpadded(item));
      return Value(std::move(items));
    }
    if (value.is_map()) {
      Value::Map fields;
      for (const auto& [name, field] : value.as_map()) fields.emplace_back(name, unpadded(field));
      return Value(std::move(fields));
    }
    if (!value.is_string()) return value;
    const std::string& text = value.as_string();
    std::int64_t number = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
    return parsed.ec == std::errc() && text == text_of(number) ? Value(number) : value;
  }

  std::size_t bytes_;
};

}  // namespace

std::size_t read_value_bytes(const RunPlan& plan) {
  return static_cast<std::size_t>(
      declared::any_workload().at("value_bytes").integer(plan.workload_options));
}

void refuse_large_values(const RunPlan& plan, const TargetManifest& manifest) {
  const std::size_t bytes = read_value_bytes(plan);
  if (std::cmp_less_equal(bytes, manifest.max_value_bytes)) return;
  throw plan.workload_options.error(
      "value_bytes",
      fmt::format("target `{}` does not declare that it stores values of {} bytes", manifest.name,
                  bytes),
      fmt::format("if it stores strings of that length, set max_value_bytes = {} in its manifest",
                  bytes));
}

std::unique_ptr<ClientCodec> with_large_values(std::unique_ptr<ClientCodec> codec,
                                               std::size_t bytes) {
  if (bytes == 0) return codec;
  return std::make_unique<LargeValues>(std::move(codec), bytes);
}

}  // namespace faultrig
