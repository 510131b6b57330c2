{{import}}

// Records a trace if TLA_TRACE names a file, or if the program runs as the `record` command of the config file.
// Otherwise it does nothing.
const { TLA_TRACE, CONFORMANCE_FOLDER } = process.env;
const file = TLA_TRACE ?? (CONFORMANCE_FOLDER && `${CONFORMANCE_FOLDER}/run.ndjson`);
{{export}} = recordTrace({ spec: "{{spec}}", file });

// Call this wherever your program takes a step of the spec. Omitted values are unconstrained.
//   trace.step({{step}});
