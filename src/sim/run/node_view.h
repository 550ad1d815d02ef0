// What checkers see of a machine, whichever stage it is on.
#pragma once

#include "sim/plan/observer.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

inline NodeView view_of(const Machine& machine) {
    return {.id = machine.id(),
            .up = machine.up(),
            .paused = machine.paused(),
            .boots = machine.boots(),
            .engine = machine.engine(),
            .node = machine.node(),
            .store = &machine.store_disk(),
            .pieces = &machine.pieces_disk(),
            .fingerprint = [&machine](env::Column column) {
                return machine.store_disk().fingerprint(column);
            }};
}

}  // namespace holdfast::sim
