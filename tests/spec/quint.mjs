// @ts-check
// Runs a specification with Quint's own evaluator, one action at a time. Its command line would
// need seconds for each trace, and can only choose steps at random. This file alone knows Quint's
// inner modules, so package.json pins its version. It contains no rule of any specification.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename } from "node:path";

const require = createRequire(import.meta.url);
/** @type {(path: string) => any} */
const inner = (path) => require(`@informalsystems/quint/dist/src/${path}.js`);
const { newIdGenerator } = inner("idGenerator");
const { parse } = inner("parsing/quintParserFrontend");
const { fileSourceResolver } = inner("parsing/sourceResolver");
const { Builder, buildDef, buildExpr } = inner("runtime/impl/builder");
const { Context } = inner("runtime/impl/Context");
const { noExecutionListener } = inner("runtime/trace");
const { expressionToString } = inner("ir/IRprinting");
const { right } = require("@sweet-monads/either");

/** Constructors of Quint's values. */
export const { rv } = inner("runtime/impl/runtimeValue");

/** @typedef {any} Value  a value of Quint's evaluator */
/** @typedef {any} Syntax  a node of Quint's syntax tree */
/** @typedef {{ guard: string, where: string, error?: string }} Refusal */

/** @type {(value: Value) => string} */
export const textOf = (value) => expressionToString(rv.toQuintEx(value));

/** @type {(node: Syntax, visit: (node: Syntax) => void) => void} */
function walk(node, visit) {
    for (const child of [node.expr, node.opdef, ...(node.args ?? [])]) {
        if (child) walk(child, visit);
    }
    visit(node);
}

export class Specification {
    #waysByAction = new Map();

    /**
     * @param {string} path
     * @param {string} text  one module, or several that import no file
     */
    constructor(path, text = readFileSync(path, "utf8")) {
        this.text = text;
        this.file = basename(path);
        this.ids = newIdGenerator();
        this.parsed = parse(this.ids, path, fileSourceResolver().lookupPath("", path), text);
        this.#expectNone(this.parsed.errors);
        /** @type {Map<string, Syntax>} */
        this.declarations = new Map(this.parsed.modules
            .flatMap((/** @type {Syntax} */ it) => it.declarations)
            .map((/** @type {Syntax} */ it) => [it.name, it]));
        this.builder = new Builder(this.parsed.table, false);
        this.variables = this.builder.varStorage;
        this.context = new Context(noExecutionListener, () => 0n, this.variables);
    }

    /** @param {{ message: string, reference?: bigint }[]} errors */
    #expectNone(errors) {
        if (errors.length === 0) return;
        throw new Error(errors.map((it) => `${this.#find(it.reference).where}: ${it.message}`)
            .join("\n"));
    }

    /** @param {bigint | undefined} id */
    #find(id) {
        const place = this.parsed.sourceMap.get(id);
        if (!place) return { guard: "", where: "?" };
        const text = this.text.slice(place.start.index, place.end.index + 1);
        return {
            guard: text.replace(/\s+/g, " "),
            where: `${this.file}:${place.start.line + 1}`,
        };
    }

    /** Throws unless types, effects and modes are right: `quint typecheck`. */
    checkTypes() {
        const { analyzeModules } = inner("quintAnalyzer");
        this.#expectNone(analyzeModules(this.parsed.table, this.parsed.modules)[0]);
    }

    /** Call it first. Then `take` names the guard that is false, the innermost one. */
    nameGuards() {
        for (const declaration of this.declarations.values()) {
            walk(declaration, (node) => {
                if (node.opcode !== "actionAll") return;
                node.args = node.args.map((/** @type {Syntax} */ guard) => {
                    const id = this.ids.nextId();
                    this.parsed.sourceMap.set(id, this.parsed.sourceMap.get(guard.id));
                    return { id, kind: "app", opcode: "assert", args: [guard] };
                });
            });
        }
        return this;
    }

    /** @type {(kind: string) => string[]} of "const", "action" or "val" */
    namesOf(kind) {
        return [...this.declarations.values()]
            .filter((it) => it.kind === kind || it.qualifier === kind).map((it) => it.name);
    }

    /** @type {(action: string) => string[]} */
    parametersOf(action) {
        const { params = [] } = this.declarations.get(action).expr;
        return params.map((/** @type {Syntax} */ it) => it.name);
    }

    /**
     * Gives each constant its value, and takes the action `init`.
     * @param {Map<string, Value>} constants
     */
    start(constants) {
        for (const name of this.namesOf("const")) {
            if (!constants.has(name)) throw new Error(`the constant ${name} has no value`);
            const register = this.builder.registerForConst(this.declarations.get(name).id, name);
            register.value = right(constants.get(name));
        }
        this.variables.reset();
        const refusal = this.take("init", []);
        if (refusal) throw new Error(`${refusal.where}: ${refusal.error ?? refusal.guard}`);
    }

    /**
     * Takes the action if the specification allows it.
     * @type {(action: string, values: Value[]) => Refusal | undefined}
     */
    take(action, values) {
        const declaration = this.declarations.get(action);
        let result = buildDef(this.builder, declaration)(this.context);
        if (declaration.expr.kind === "lambda") {
            result = result.value.toArrow()(this.context, values);
        }
        if (result.isRight() && result.value.toBool()) return void this.variables.shiftVars();
        const { code, message, reference } = result.isLeft() ? result.value : declaration;
        const isFalse = result.isRight() || code === "QNT508";
        return { ...this.#find(reference ?? declaration.id), error: isFalse ? undefined : message };
    }

    /** @param {(context: unknown) => any} evaluate */
    #valueOf(evaluate) {
        const result = evaluate(this.context);
        if (result.isLeft()) this.#expectNone([result.value]);
        return result.value;
    }

    /** @type {(name: string) => boolean} */
    holds(name) {
        return this.#valueOf(buildDef(this.builder, this.declarations.get(name))).toBool();
    }

    /** @returns {Value[]} the variables, always in the same order */
    get state() {
        return [...this.variables.vars.values()].map((it) => it.value.value);
    }

    set state(values) {
        [...this.variables.vars.values()].forEach((it, i) => { it.value = right(values[i]); });
        this.variables.clearCaches();
    }

    /**
     * A function that calls `found` for every way to take the action: each branch of `any`, with
     * each value of `nondet`. `found` gets the next state, and can ask for the step as text.
     * @param {string} action
     * @returns {(found: (next: Value[], step: () => string) => void) => void}
     */
    everyWayOf(action) {
        // Once for each action: the evaluator binds an expression to its choices when it builds it.
        const { expr } = this.declarations.get(action);
        const ways = this.#waysByAction.get(action) ?? this.#ways(expr);
        this.#waysByAction.set(action, ways);
        return ways;
    }

    /** @type {(node: Syntax) => ReturnType<Specification["everyWayOf"]>} */
    #ways(node) {
        const build = (/** @type {Syntax} */ it) => buildExpr(this.builder, it);
        if (node.kind === "name") return this.everyWayOf(node.name);
        if (node.opcode === "actionAny") {
            const branches = node.args.map((/** @type {Syntax} */ it) => this.#ways(it));
            return (found) => { for (const branch of branches) branch(found); };
        }
        if (node.opcode === "ite") {
            const [is, yes, no] = [build(node.args[0]), ...node.args.slice(1).map(
                (/** @type {Syntax} */ it) => this.#ways(it))];
            return (found) => (this.#valueOf(is).toBool() ? yes : no)(found);
        }
        if (node.opdef?.qualifier === "nondet") {
            const choices = build(node.opdef.expr.args[0]);
            let chosen = right(undefined);
            this.builder.memo.set(node.opdef.id, () => chosen);
            const rest = this.#ways(node.expr);
            return (found) => {
                for (const value of this.#valueOf(choices)) {
                    chosen = right(value);
                    rest(found);
                }
            };
        }
        if (!this.declarations.has(node.opcode)) {
            throw new Error(`${this.#find(node.id).where}: only any, if, nondet and actions here`);
        }
        const [step, values] = [build(node), node.args.map(build)];
        const text = () => `${node.opcode}(${values.map(
            (/** @type {any} */ it) => textOf(this.#valueOf(it))).join(", ")})`;
        return (found) => {
            if (!this.#valueOf(step).toBool()) return;
            const { vars, nextVars } = this.variables;
            found([...vars.keys()].map((key) => nextVars.get(key).value.value), text);
        };
    }
}
