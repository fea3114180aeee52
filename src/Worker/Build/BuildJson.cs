using System.Text.Json.Serialization;
using Orchestrator.Worker.Build.Caches;

namespace Orchestrator.Worker.Build;

/// <summary>The JSON of builds: exec forms and cache entries.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(CachedStep))]
[JsonSerializable(typeof(Dictionary<string, CachedStep>))]
internal sealed partial class BuildJson : JsonSerializerContext;
