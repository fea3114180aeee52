using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Spec;

/// <summary>
/// Source-generated JSON of the runtime specification (camelCase; absent members instead of null). The generated code passes null or zero
/// to every init accessor whose property is absent, so the records restore their defaults in the accessor.
/// </summary>
[JsonTypes(typeof(OciSpec), typeof(OciProcess), typeof(OciResources), Options = JsonOptions.CamelCase | JsonOptions.OmitNull)]
public static partial class OciJson;
