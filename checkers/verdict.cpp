#include "checkers/verdict.hpp"

namespace faultrig {

std::string_view to_string(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return "valid";
    case Validity::unknown:
      return "unknown";
    case Validity::invalid:
      return "invalid";
  }
  return "?";
}

void add_doubt(Verdict& verdict, WhyUnknown why, std::string reason) {
  verdict.validity = worst(verdict.validity, Validity::unknown);
  if (verdict.reasons.empty()) verdict.why = std::move(why);
  verdict.reasons.push_back(std::move(reason));
}

WhyUnknown why_unknown(const Verdict& verdict) {
  return verdict.why == WhyUnknown{} ? WhyUnknown{UnknownCause::undecided, verdict.checker}
                                     : verdict.why;
}

}  // namespace faultrig
