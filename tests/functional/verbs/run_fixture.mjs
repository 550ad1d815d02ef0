// Runs the cases of one fixture, and collects what went wrong.
import { cases_of } from "./cases.mjs";
import { Trial } from "./trial.mjs";

/**
 * `choose` gets all cases, and returns those to run. The result has the numbers of `steps` and of
 * `cases`. If any has failed, `failed` names them, and `log` has what their commands printed.
 * `known` has the failures that the fixture expects.
 */
export async function run_fixture(fixture, choose = (all) => all) {
    const trial = new Trial(fixture);
    const [failures, known, log] = [[], [], []];
    const attempt = (name, run) =>
        run().catch((error) => {
            const failure = `${name}: ${error.message.split("\n")[0]}`;
            (fixture.known_fault?.test(failure) ? known : failures).push(failure);
            log.push(`==== ${name}`, ...trial.world.transcript, error.stack);
        });
    await attempt("a clean run", () => trial.prepare().then(() => trial.run_clean()));
    const cases = failures.length === 0 ? choose(cases_of(trial)) : [];
    for (const [name, run] of cases)
        await attempt(name, () => trial.world.reset().then(() => run(trial)));
    await trial.world.destroy();
    const failed = failures.join("; ") || undefined;
    return { steps: trial.steps.length, cases: cases.length, failed, known, log: log.join("\n") };
}
