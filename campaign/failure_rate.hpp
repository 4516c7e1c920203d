// Estimates a failure rate from the number of failed runs.
//
// It uses the exact interval of Clopper and Pearson (Biometrika 26, 1934), with 2.5 % on either
// side. Without a failure the whole 5 % is on one side, so the bound is 1 - 0.05^(1/n), about 3/n.
// Cost: a few hundred terms.
#pragma once

#include <cstdint>
#include <string>

namespace faultrig {

struct RateInterval {
  double low = 0;
  double high = 1;
};

// Returns the 95 % confidence interval, which is [0, 1] without runs. Requires failures <= runs.
RateInterval failure_rate(std::uint64_t failures, std::uint64_t runs);

// Describes the rate and its interval, as in
// "no failure in 1000 runs: rate below 0.30 % (95 % confidence)",
// "3 failures in 200 runs: rate 1.5 %, between 0.31 % and 4.3 % (95 % confidence)".
std::string failure_rate_words(std::uint64_t failures, std::uint64_t runs);

}  // namespace faultrig
