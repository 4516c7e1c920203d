#include "nemesis/fault.hpp"

#include <algorithm>
#include <bit>

namespace faultrig {

const std::vector<FaultParameter>& fault_parameters(std::string_view kind) {
  static const std::vector<FaultParameter> none;
  const FaultDescription* fault = find_fault(kind);
  return fault == nullptr ? none : fault->parameters;
}

Amounts amounts_of(std::string_view kind, const Amounts& given) {
  Amounts amounts;
  for (const FaultParameter& parameter : fault_parameters(kind)) {
    const auto found = given.find(parameter.name);
    const std::int64_t amount = found == given.end() ? parameter.fallback : found->second;
    amounts[parameter.name] = std::clamp(amount, parameter.low, parameter.high);
  }
  return amounts;
}

std::int64_t draw_amount(const FaultParameter& parameter, Random& random) {
  const auto width = [](std::int64_t amount) {
    return static_cast<std::int64_t>(std::bit_width(static_cast<std::uint64_t>(amount)));
  };
  const std::int64_t bits = random.between(width(parameter.usual_low), width(parameter.usual_high));
  const std::int64_t least = std::max(parameter.usual_low, std::int64_t{1} << (bits - 1));
  const std::int64_t most = std::min(parameter.usual_high, (std::int64_t{1} << bits) - 1);
  const std::int64_t amount = random.between(least, most);
  return parameter.low < 0 && random.below(2) == 0 ? -amount : amount;
}

void draw_missing(FaultOrder& order, Random& random) {
  for (const FaultParameter& parameter : fault_parameters(order.kind)) {
    if (!parameter.always_drawn || order.parameters.contains(parameter.name)) continue;
    order.parameters[parameter.name] = draw_amount(parameter, random);
  }
}

}  // namespace faultrig
