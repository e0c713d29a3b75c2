// An ESLint formatter that prints one line per finding: FILE:LINE:COLUMN: message (rule).
import { relative } from "node:path";

export default results => results.flatMap(r => r.messages.map(m =>
	`${relative(process.cwd(), r.filePath)}:${m.line}:${m.column}: ${m.message} (${m.ruleId})`,
)).join("\n");
