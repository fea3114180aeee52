using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>The coarse figures of a node's <see cref="Shared.Protocol.CapacityReport"/>.</summary>
/// <param name="MemoryBytes">The memory for all of its tasks. It does not change when tasks come and go.</param>
internal sealed record MeasuredNode([property: JsonPropertyName("ID")] NodeId Id, long MemoryBytes, long DiskBytes, long Inodes);

/// <summary>The recent peak of the memory of a service's largest task.</summary>
internal sealed record MeasuredService([property: JsonPropertyName("ID")] ServiceId Id, long TaskMemoryBytes);
