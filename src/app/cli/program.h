// What both programs do around their commands: parse the command line, and end with an exit code.
#pragma once

#include <functional>

#include "app/client/exit_code.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

struct Program {
    const char* name;
    const char* summary;
    std::function<void(CLI::App&)> declare;  ///< adds the commands and options
    std::function<ExitCode()> run;
};

/// Does not call `run` after --help, --version or a wrong command line.
int run_program(const Program& program, int argc, char** argv);

}  // namespace holdfast::app
