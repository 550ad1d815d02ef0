// The choices of a small instance of bundles.qnt: every step, with all arguments. instances.mjs has
// the values of the constants.
module bundles_instance {
  import bundles.* from "../../src/links/bundles"

  action step = any { stepOfBundle, stepOfToken }

  // A vault takes at most two units, so that the instance is finite.
  action stepOfToken =
    nondet here = ledgers.keys().oneOf()
    nondet token = TOKENS.keys().oneOf()
    if (here != homeOf(token)) describe(here, token)
    else if (booksOf(here).vault.get(token) == 2) redeem(here, token, 1)
    else any { issue(here, token, 1), redeem(here, token, 1) }

  action stepOfBundle =
    nondet here = ledgers.keys().oneOf()
    nondet name = BUNDLES.keys().oneOf()
    any {
      begin(here, name),
      prepare(here, name),
      refuse(here, name),
      commit(here, name),
      abort(here, name),

      nondet decision = Set(Committed, Aborted).oneOf()
      finish(here, name, decision),

      nondet payer = participantsOf(name).oneOf()
      nondet end = Set(Unknown, Refused, Committed, Aborted).oneOf()
      hear(here, name, payer, end),

      nondet keepsFate = Bool.oneOf()
      forget(here, name, keepsFate),

      tick(here, BUNDLES.get(name).deadline),
    }

  // States that an instance must reach, or it shows little.
  val allWereCommitted = isAtRest and BUNDLES.keys().forall(name => everAnywhere(name, Committed))
  val allWereAborted = isAtRest and BUNDLES.keys().forall(name => everAnywhere(name, Aborted))
}
