#include "checkers/invariants/version_conflict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "checkers/models/versioned_register.hpp"

namespace faultrig {
namespace {

// The version that an acknowledged operation left the register at.
struct VersionClaim {
  const Operation* operation;
  std::int64_t version;
  std::optional<ModelState> value;
  bool is_update;
};

void compare_versions(const ObjectOperations& object, PropertyFindings& findings) {
  VersionedRegisterModel model{Value()};
  std::vector<VersionClaim> claims;
  for (const Operation* operation : object.operations) {
    if (operation->outcome != Outcome::ok) continue;
    const auto access = model.access_of(model.compile(*operation));
    constexpr std::int64_t max_version = std::int64_t{1} << 62;
    if (!access.version || *access.version > max_version) continue;
    const bool is_update = access.written.has_value();
    claims.push_back({operation, *access.version + is_update,
                      is_update ? access.written : access.value, is_update});
  }
  const auto report = [&](std::string_view property, const VersionClaim& first,
                          const VersionClaim& second, const std::string& text) {
    findings.add(property, object.key, [&] {
      return Told(text, {*first.operation, *second.operation});
    });
  };
  std::vector<VersionClaim> ended = claims;
  std::ranges::sort(ended, {}, [](const VersionClaim& one) { return one.operation->completed_at; });
  auto next = ended.begin();
  const VersionClaim* highest = nullptr;
  std::map<std::int64_t, const VersionClaim*> updates, values;
  for (const VersionClaim& claim : claims) {
    for (; next->operation->completed_at < claim.operation->invoked_at; ++next) {
      if (highest == nullptr || next->version > highest->version) highest = &*next;
    }
    const VersionClaim* update =
        claim.is_update ? updates.try_emplace(claim.version, &claim).first->second : &claim;
    const VersionClaim* other =
        claim.value ? values.try_emplace(claim.version, &claim).first->second : &claim;
    if (update != &claim) {
      report("repeated version", *update, claim,
             fmt::format("two updates both succeeded on version {}", claim.version - 1));
    } else if (highest != nullptr && claim.version - claim.is_update < highest->version) {
      report("stale version", *highest, claim,
             fmt::format("a {} found version {}, but the register had reached version {} before "
                         "it began",
                         claim.operation->f, claim.version - claim.is_update, highest->version));
    } else if (other->value != claim.value) {
      report("conflicting values", *other, claim,
             fmt::format("version {} is both {} and {}", claim.version,
                         words_for(model.value_named(*other->value)),
                         words_for(model.value_named(*claim.value))));
    }
  }
}

}  // namespace

std::optional<Verdict> find_version_conflict(const History& history) {
  PropertyFindings findings;
  try {
    for (const ObjectOperations& object : objects_of(history)) compare_versions(object, findings);
  } catch (const ModelMismatch&) {
    return std::nullopt;
  }
  Verdict verdict = std::move(findings).verdict("linearizable", "version by version", {});
  return verdict.validity == Validity::invalid ? std::optional(std::move(verdict)) : std::nullopt;
}

}  // namespace faultrig
