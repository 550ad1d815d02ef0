// Our packages for npm as files. HOLDFAST_NPM_FILES names another folder than build/portable.
import * as fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

const usual = fileURLToPath(new URL("../../build/portable", import.meta.url));

/** The files of holdfast and holdfast-linux-x64, in the version of the sources. */
export function packed_files() {
    const cmake = fs.readFileSync(new URL("../../CMakeLists.txt", import.meta.url), "utf8");
    const [, version] = /project\([^)]*VERSION (\S+)/.exec(cmake);
    const folder = process.env.HOLDFAST_NPM_FILES ?? usual;
    return ["holdfast", "holdfast-linux-x64"].map((name) =>
        path.resolve(folder, `${name}-${version}.tgz`),
    );
}
