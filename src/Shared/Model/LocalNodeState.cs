using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The local node state: whether the daemon's host is a member of a cluster.</summary>
[JsonNames]
public enum LocalNodeState
{
    [JsonStringEnumMemberName("inactive")] Inactive,
    [JsonStringEnumMemberName("pending")] Pending,
    [JsonStringEnumMemberName("active")] Active,
    [JsonStringEnumMemberName("error")] Error,
    [JsonStringEnumMemberName("locked")] Locked,
}
