// holdfast: one program for nodes, operators and auditors. commands/all_commands.cpp lists what it
// can do.
#include "app/cli/program.h"
#include "app/commands/commands.h"

int main(int argc, char** argv) {
    using namespace holdfast::app;  // NOLINT(google-build-using-namespace)
    Run chosen;
    const auto run = [&chosen] {
        const auto code = chosen();
        return code ? *code : report(code.error());
    };
    const std::span command_line(argv, static_cast<size_t>(argc));
    return run_program(
        {.name = "holdfast",
         .summary = "Holdfast: an Ethereum-compatible, fault-tolerant ledger for consortia.",
         .declare = [&](CLI::App& app) { add_all_commands(app, chosen, command_line); },
         .run = run},
        argc, argv);
}
