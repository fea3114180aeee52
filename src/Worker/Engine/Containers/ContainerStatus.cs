using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>A container's status, with Docker's names.</summary>
[JsonNames]
public enum ContainerStatus
{
    [JsonStringEnumMemberName("created")] Created,
    [JsonStringEnumMemberName("running")] Running,
    [JsonStringEnumMemberName("restarting")] Restarting,
    [JsonStringEnumMemberName("exited")] Exited,
    [JsonStringEnumMemberName("removing")] Removing,

    /// <summary>The removal failed. The next removal or daemon start tries again.</summary>
    [JsonStringEnumMemberName("dead")] Dead,
}
