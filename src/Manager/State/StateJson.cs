using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State;

/// <summary>The JSON of log entries and snapshots, with the same rules as the API's model.</summary>
internal static class StateJson
{
    private static readonly JsonSerializerOptions Options = ModelJson.For(StateJsonContext.Default);

    internal static JsonTypeInfo<Command> Command { get; } = (JsonTypeInfo<Command>)Options.GetTypeInfo(typeof(Command));
    internal static JsonTypeInfo<SnapshotRecord> Record { get; } = (JsonTypeInfo<SnapshotRecord>)Options.GetTypeInfo(
        typeof(SnapshotRecord));
    internal static JsonTypeInfo<Outcome> Outcome { get; } = (JsonTypeInfo<Outcome>)Options.GetTypeInfo(typeof(Outcome));
    internal static JsonTypeInfo<TaskSpec> TaskSpec { get; } = (JsonTypeInfo<TaskSpec>)Options.GetTypeInfo(typeof(TaskSpec));
    internal static JsonTypeInfo<ServiceSpec> ServiceSpec { get; } = (JsonTypeInfo<ServiceSpec>)Options.GetTypeInfo(typeof(ServiceSpec));

    internal static JsonTypeInfo<OwnedVolume> Volume { get; } = (JsonTypeInfo<OwnedVolume>)Options.GetTypeInfo(typeof(OwnedVolume));

    /// <summary>Whether two specs have the same content.</summary>
    internal static bool Same<T>(T a, T b, JsonTypeInfo<T> type) where T : class =>
        ReferenceEquals(a, b)
            || JsonSerializer.SerializeToUtf8Bytes(a, type).AsSpan().SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(b, type));
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Command))]
[JsonSerializable(typeof(SnapshotRecord))]
[JsonSerializable(typeof(Outcome))]
internal sealed partial class StateJsonContext : JsonSerializerContext;
