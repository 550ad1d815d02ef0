// Protocol scripts: see consensus/testing/script_files_test.h.
#include "consensus/bft/inspect.h"
#include "consensus/bft/testing/family_test.h"
#include "consensus/testing/script_files_test.h"

namespace holdfast::consensus {

Family family_under_test() {
    return bft::family();
}

}  // namespace holdfast::consensus
