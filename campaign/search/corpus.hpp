// What a search remembers: every feature that a run has shown, how many did, and a run to go back
// to.
//
// The rarest moments attract. A feature that few runs show, and that the search has seldom gone
// back to, is taken before others; a sample decides, so that a few odd ones never take all runs.
// Clashes (behaviour.hpp) are kept apart from the rest: they are near to a broken promise.
// Source: the power schedules of Böhme et al., "Coverage-based Greybox Fuzzing as Markov Chain",
// CCS 2016. Cost: a look-up a feature; a run is kept for as long as the search lasts, without its
// history.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "campaign/search/behaviour.hpp"
#include "campaign/search/variant.hpp"
#include "harness/random.hpp"

namespace faultrig {

class SearchCorpus {
 public:
  // What a run has shown. It is kept when some of it is new. Returns how much of it is rare: a
  // feature that n runs have shown is worth 1/n.
  double learn(const std::vector<Feature>& behaviour, VariantRun run);

  bool empty() const { return order_.empty(); }
  std::size_t size() const { return features_.size(); }  // features
  std::uint64_t seen_once() const;                       // those that a single run has shown

  struct Pick {
    const VariantRun& run;  // good until something is learnt
    Feature moment;
  };
  // Requires that something can be gone back to.
  Pick pick(Random& random);

  bool has_clash() const { return !clashes_.empty(); }
  // The rarest kind of clash, in one of the last runs that came to it by themselves. Requires one.
  Pick pick_clash(Random& random);

 private:
  struct KnownFeature {
    std::uint32_t runs = 0;
    std::uint32_t picks = 0;
    std::uint32_t run = 0;  // in runs_
    Feature where;
  };
  struct ClashPlace {
    std::shared_ptr<const VariantRun> run;
    Feature where;
  };
  void keep_clashes(const std::vector<Feature>& behaviour, const VariantRun& run);

  std::unordered_map<std::uint32_t, KnownFeature> features_;
  std::map<std::uint32_t, std::vector<ClashPlace>> clashes_;  // by feature; the newest last
  std::vector<std::uint32_t> order_;  // of those to go back to, as they were found
  std::vector<VariantRun> runs_;
};

}  // namespace faultrig
