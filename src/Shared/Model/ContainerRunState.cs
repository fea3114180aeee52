using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The run state of a container in the Engine API.</summary>
[JsonNames]
public enum ContainerRunState
{
    [JsonStringEnumMemberName("created")] Created,
    [JsonStringEnumMemberName("running")] Running,
    [JsonStringEnumMemberName("paused")] Paused,
    [JsonStringEnumMemberName("restarting")] Restarting,
    [JsonStringEnumMemberName("removing")] Removing,
    [JsonStringEnumMemberName("exited")] Exited,
    [JsonStringEnumMemberName("dead")] Dead,
}
