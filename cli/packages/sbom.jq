# Adds the Java runtime and the bundled npm packages to the CycloneDX list of the jars. $runtime is the runtime's "release" file,
# $pages the browser pages' lock file, and $manual the list of licences that docs/.vitepress/config.ts writes.

def java_runtime:
  {type: "platform", "bom-ref": "java-runtime", name: "OpenJDK",
   version: ($runtime | capture("JAVA_VERSION=\"(?<value>.*)\"").value),
   licenses: [{expression: "GPL-2.0-only WITH Classpath-exception-2.0"}]};

def packages_of_pages:
  $pages[0].packages | to_entries[] | select(.key != "" and (.value.dev | not))
  | .value + {name: (.key | sub(".*node_modules/"; ""))};

def packages_of_manual:
  $manual | split("\n-----\n\n")[]
  | capture("^(?<name>\\S+) (?<version>\\S+) \\((?<license>.*)\\)") // error("the manual's list of licences has another format");

def npm_component:
  "pkg:npm/\(.name | sub("^@"; "%40"))@\(.version)" as $purl
  | {type: "library", "bom-ref": $purl, name, version, purl: $purl, licenses: [{expression: .license}]};

([java_runtime, (packages_of_pages, packages_of_manual | npm_component)] | unique) as $added
| .metadata.component."bom-ref" as $root
| .components += $added
| (.dependencies[] | select(.ref == $root) | .dependsOn) += [$added[]."bom-ref"]
