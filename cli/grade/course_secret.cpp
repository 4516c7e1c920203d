#include "cli/grade/course_secret.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <numeric>
#include <span>

#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/machine/sha256.hpp"
#include "runner/bundled.hpp"

namespace faultrig {

void derive_hidden_seeds(Lab& lab, const std::string& secret_file) {
  if (secret_file.empty()) return;
  constexpr std::size_t min_length = 16;
  std::string secret = read_file(secret_file);
  secret.erase(secret.find_last_not_of(" \t\r\n") + 1);
  if (secret.size() < min_length) {
    throw UsageError(
        fmt::format("the secret in {} is shorter than {} characters", secret_file, min_length),
        "make one with `head -c 24 /dev/urandom | base64 >FILE`");
  }
  if (lab.seeds.size() == lab.public_seeds) {
    throw UsageError(
        fmt::format("the lab `{}` has no hidden seeds to replace", lab.name),
        "hidden seeds are set in hidden.toml, which the student edition does not include");
  }
  // A seed selects a schedule by its remainder. It stays below 2^53, which JSON readers can hold.
  constexpr std::uint64_t max_seed = std::uint64_t{1} << 53, max_period = std::uint64_t{1} << 30;
  std::uint64_t period = 1;
  for (const LabItem& item : lab.items) {
    const std::uint64_t longer = std::lcm(period, std::uint64_t{item.plan_count() - item.variants});
    if (longer <= max_period) period = longer;
  }
  for (std::uint64_t& seed : std::span(lab.seeds).subspan(lab.public_seeds)) {
    const std::string digest = live::sha256(fmt::format("{}\n{}\n{}", lab.name, seed, secret));
    const std::uint64_t drawn = std::stoull(digest.substr(0, 16), nullptr, 16);
    seed = (drawn % (max_seed / period) * period) + (seed % period);
  }
}

void warn_of_public_seeds(const Lab& lab) {
  const std::filesystem::path shipped = share_folder() / "labs" / lab.name;
  if (!std::filesystem::exists(shipped / "hidden.toml")) return;
  const Lab original = read_lab(read_file(shipped / "lab.toml"), shipped.string(),
                                read_file(shipped / "hidden.toml"));
  if (!std::ranges::equal(std::span(lab.seeds).subspan(lab.public_seeds),
                          std::span(original.seeds).subspan(original.public_seeds))) {
    return;
  }
  fmt::print(stderr,
             "warning: anybody can read this lab's hidden seeds, because they ship with faultrig; "
             "use --secret FILE to derive different ones for your course\n");
}

}  // namespace faultrig
