// Protocol scripts: see consensus/testing/script_files_test.h.
#include "consensus/pow/inspect.h"
#include "consensus/pow/testing/family_test.h"
#include "consensus/testing/script_files_test.h"

namespace holdfast::consensus {

Family family_under_test() {
    return pow::family();
}

}  // namespace holdfast::consensus
