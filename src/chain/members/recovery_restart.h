// The second kind of recovery: all disks are lost, and the ledger restarts from a backup. It gives
// up no member, but every block after the backup.
//
// The members then vote again about heights and views in which they voted before. Under the old
// instance, the two votes would be evidence against honest members, and certificates of discarded
// blocks would stay valid.
#pragma once

#include "chain/members/recovery.h"

namespace holdfast::chain {

/// `between` ends with a random number, so that two restarts from one backup differ.
bool is_restart(const Recovery& recovery);

}  // namespace holdfast::chain
