// Usage: node check.js <node_modules> <schema> <document>...
// Prints what yaml-language-server shows in an editor. It reads no schema but the given one.
const fs = require("fs");
const [modules, schema, ...files] = process.argv.slice(2);
const { getLanguageService } = require(modules + "/yaml-language-server");
const { TextDocument } = require(modules + "/vscode-languageserver-textdocument");

const uri = "file:///schema.json";
const service = getLanguageService({
  schemaRequestService: async (wanted) => (wanted === uri ? fs.readFileSync(schema, "utf8") : Promise.reject(wanted)),
  workspaceContext: { resolveRelativePath: (path) => path },
});
service.configure({ validate: true, schemas: [{ uri, fileMatch: ["*.yaml"] }] });

(async () => {
  for (const file of files) {
    const document = TextDocument.create("file:///" + file, "yaml", 1, fs.readFileSync(file, "utf8"));
    for (const found of await service.doValidation(document, false)) {
      console.log(`${file}:${found.range.start.line + 1}: ${found.message}`);
    }
  }
})();
