// Protocol scripts: see consensus/testing/script_files_test.h.
#include "consensus/paxos/inspect.h"
#include "consensus/paxos/testing/family_test.h"
#include "consensus/testing/script_files_test.h"

namespace holdfast::consensus {

Family family_under_test() {
    return paxos::family();
}

}  // namespace holdfast::consensus
