using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State;

/// <summary>The JSON of log entries and snapshots, with the same rules as the API's model.</summary>
[JsonTypes(
    typeof(Command), typeof(SnapshotRecord), typeof(Outcome), typeof(TaskSpec), typeof(ServiceSpec), typeof(OwnedVolume),
    Options = ModelJson.Options)]
internal static partial class StateJson
{
    /// <summary>Whether two specs have the same content.</summary>
    internal static bool Same<T>(T a, T b, JsonType<T> type) where T : class =>
        ReferenceEquals(a, b) || type.Write(a).AsSpan().SequenceEqual(type.Write(b));
}
