// holdfast_malicious node --config FILE: the very node, with an engine that lies. For tests of what
// the honest ones do about it; in no binary that anybody runs. If the variable HOLDFAST_WRONG_STATE
// is set, the engine is honest, and the node makes wrong blocks from what it delivers.
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string_view>

#include <fmt/format.h>

#include "app/commands/run/node_command.h"
#include "consensus/bft/bft.h"
#include "lying_engine.h"

namespace {

using namespace holdfast;

/// The view is a part of each block, so this node's blocks get other hashes than those of its
/// peers.
class WrongViewEngine final : public consensus::Engine {
  public:
    explicit WrongViewEngine(std::unique_ptr<consensus::Engine> honest)
        : honest_(std::move(honest)) {}

    void step(Instant now, consensus::Input input, consensus::Effects& out) override {
        const size_t before = out.size();
        honest_->step(now, std::move(input), out);
        for (consensus::Effect& effect : std::span(out).subspan(before))
            if (auto* block = std::get_if<consensus::Deliver>(&effect)) ++block->origin.view;
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return honest_->status(); }
    [[nodiscard]] std::vector<NodeId> counted() const override { return honest_->counted(); }
    [[nodiscard]] consensus::Probe probe() const override { return honest_->probe(); }

  private:
    std::unique_ptr<consensus::Engine> honest_;
};

Result<node::EngineFactory> wrong_view_engine(const chain::Genesis& genesis, NodeId self,
                                              const app::NodeKeys& keys,
                                              size_t retained_bytes_max) {
    auto honest = TRY(app::engine_factory(genesis, self, keys, retained_bytes_max));
    return [honest = std::move(honest)](const node::RestoreArguments& arguments) {
        return std::make_unique<WrongViewEngine>(honest(arguments));
    };
}

Result<node::EngineFactory> lying_engine(const chain::Genesis& genesis, NodeId self,
                                         const app::NodeKeys& keys, size_t retained_bytes_max) {
    if (genesis.engine != chain::EngineKind::bft)
        return fail(app::errc::engine_missing, "only the engine bft is lied about");
    auto honest = app::engine_factory(genesis, self, keys, retained_bytes_max);
    if (!honest) return honest;
    return [honest = std::move(*honest), self, voting_key = keys.voting,
            hash = bft::config_for(genesis).genesis](const node::RestoreArguments& arguments) {
        return std::make_unique<malicious::LyingEngine>(honest(arguments), self, voting_key, hash);
    };
}

}  // namespace

int main(int argc, char** argv) {
    std::signal(SIGPIPE, SIG_IGN);
    if (argc != 4 || std::string_view(argv[1]) != "node" ||
        std::string_view(argv[2]) != "--config") {
        fmt::print(stderr, "usage: holdfast_malicious node --config FILE\n");
        return static_cast<int>(app::ExitCode::usage);
    }
    const bool has_wrong_state = std::getenv("HOLDFAST_WRONG_STATE") != nullptr;
    return static_cast<int>(
        app::run_node(argv[3], has_wrong_state ? wrong_view_engine : lying_engine));
}
