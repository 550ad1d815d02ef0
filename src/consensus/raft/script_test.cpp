// Protocol scripts: see consensus/testing/script_files_test.h.
#include "consensus/raft/describe.h"
#include "consensus/raft/testing/family_test.h"
#include "consensus/testing/script_files_test.h"

namespace holdfast::consensus {

Family family_under_test() {
    return raft::family();
}

}  // namespace holdfast::consensus
