using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The JSON of builds: exec forms and cache entries.</summary>
[JsonTypes(typeof(string[]), typeof(CachedStep), typeof(Dictionary<string, CachedStep>), Options = JsonOptions.OmitNull)]
internal static partial class BuildJson;
