#include "harness/generators/combinators.hpp"

#include "harness/generators/wrapper.hpp"

namespace faultrig {
namespace {

class Renamed final : public Wrapper {
 public:
  Renamed(std::map<std::string, std::string> names, GeneratorPtr inner)
      : Wrapper(std::move(inner)), names_(std::move(names)) {}
  Offer offer(const GeneratorContext& context) override {
    Offer offer = inner().offer(context);
    if (auto* offered = std::get_if<OfferedOperation>(&offer)) {
      if (const auto at = names_.find(offered->f); at != names_.end()) offered->f = at->second;
    }
    return offer;
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Renamed>(*this); }

 private:
  std::map<std::string, std::string> names_;
};

}  // namespace

GeneratorPtr f_map(std::map<std::string, std::string> names, GeneratorPtr inner) {
  return std::make_unique<Renamed>(std::move(names), std::move(inner));
}

}  // namespace faultrig
