using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>Tells apart the hosts that have one node's certificate, and the states of their disks.</summary>
public sealed record NodeBoot
{
    /// <summary>Drawn at each boot of the host. A clone with the host's memory has the same one.</summary>
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";

    /// <summary>The host's own address, also if it advertises another one. Empty: it has none.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>A number on the node's disk that only grows. It is durable there before the node reports it.</summary>
    /// <remarks>A lower one is only reported. No decision depends on it, because a newer snapshot has the same number.</remarks>
    public ulong Generation { get; init; }
}
