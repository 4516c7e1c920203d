#include "campaign/search/corpus.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {

double SearchCorpus::learn(const std::vector<Feature>& behaviour, VariantRun run) {
  const auto number = static_cast<std::uint32_t>(runs_.size());
  bool is_kept = false;
  double worth = 0;
  for (const Feature& feature : behaviour) {
    const auto [known, is_new] = features_.try_emplace(feature.what);
    worth += 1.0 / ++known->second.runs;
    // What only the end of a run shows cannot be gone back to.
    if (!is_new || feature.at > run.ended) continue;
    known->second.run = number;
    known->second.where = feature;
    order_.push_back(feature.what);
    is_kept = true;
  }
  if (run.variant.faults.empty()) keep_clashes(behaviour, run);
  if (is_kept) runs_.push_back(std::move(run));
  return worth;
}

void SearchCorpus::keep_clashes(const std::vector<Feature>& behaviour, const VariantRun& run) {
  constexpr std::size_t most_places = 8;
  std::shared_ptr<const VariantRun> kept;
  for (const Feature& feature : behaviour) {
    if (!feature.is_clash || feature.at > run.ended) continue;
    if (kept == nullptr) kept = std::make_shared<const VariantRun>(run);
    std::vector<ClashPlace>& places = clashes_[feature.what];
    if (places.size() == most_places) places.erase(places.begin());
    places.push_back({kept, feature});
  }
}

SearchCorpus::Pick SearchCorpus::pick_clash(Random& random) {
  const auto rarest = std::ranges::min_element(clashes_, {}, [&](const auto& clash) {
    const KnownFeature& known = features_.at(clash.first);
    return known.runs + known.picks;
  });
  ++features_.at(rarest->first).picks;
  // The way to an early one costs less.
  const ClashPlace& one = rarest->second[random.below(rarest->second.size())];
  const ClashPlace& other = rarest->second[random.below(rarest->second.size())];
  const ClashPlace& place = one.where.at <= other.where.at ? one : other;
  return {*place.run, place.where};
}

std::uint64_t SearchCorpus::seen_once() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(features_, [](const auto& known) { return known.second.runs == 1; }));
}

SearchCorpus::Pick SearchCorpus::pick(Random& random) {
  constexpr int looked_at = 12;
  const auto weight = [](const KnownFeature& known) { return known.runs + known.picks; };
  KnownFeature* rarest = nullptr;
  for (int i = 0; i < looked_at; ++i) {
    KnownFeature& known = features_.at(random.pick(order_));
    if (rarest == nullptr || weight(known) < weight(*rarest)) rarest = &known;
  }
  ++rarest->picks;
  return {runs_[rarest->run], rarest->where};
}

}  // namespace faultrig
