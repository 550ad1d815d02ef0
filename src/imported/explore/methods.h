// Methods that return what our blocks lack. Each replaces the method with the same name.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::imported {

api::OwnMethods explorer_methods();
/// For a node whose views have an imported chain as their history.
api::OwnMethods history_methods();

}  // namespace holdfast::imported
