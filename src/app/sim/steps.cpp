// Each seed has a file of its own, which the child process that runs the seed writes.
#include "app/sim/steps.h"

#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <unistd.h>

#include "sim/steps/steps.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_specification{"sim.no_specification"};
inline constexpr Errc cannot_save_steps{"sim.cannot_save"};
}  // namespace errc

Status prepare_steps(const std::string& folder, std::string_view engine, bool is_linked) {
    if (folder.empty()) return {};
    if (!is_linked && engine != "bft")
        return fail(errc::no_specification,
                    fmt::format("--steps: the engine {} has no specification; add --engine bft or "
                                "--ledgers 3",
                                engine));
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (!error && ::access(folder.c_str(), W_OK | X_OK) != 0)
        error.assign(errno, std::generic_category());
    if (error) return fail(errc::cannot_save_steps, folder + ": " + error.message());
    return {};
}

sim::Runner with_steps(sim::Runner run, const std::string& folder, bool is_linked,
                       std::function<std::string(uint64_t)> command) {
    if (folder.empty()) return run;
    const auto save = [folder](uint64_t seed, const std::string& text) {
        const std::string path = fmt::format("{}/{}.steps", folder, seed);
        std::ofstream file(path, std::ios::binary | std::ios::trunc);
        file << text << std::flush;
        if (!file) throw std::system_error(errno, std::generic_category(), path);
    };
    return sim::writing_steps(
        std::move(run), {.is_linked = is_linked, .command = std::move(command), .save = save});
}

}  // namespace holdfast::app
