using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shim.Oci;

/// <summary>The stored state of a container, for the commands after <c>create</c>. The kernel knows the rest.</summary>
internal sealed record SavedContainer
{
    public required string Id { get; init; }
    public required int Pid { get; init; }

    /// <summary>See <see cref="ProcessStat.StartTime"/>: another process may get the pid later.</summary>
    public required ulong StartTime { get; init; }

    public required string Bundle { get; init; }
    public required string Root { get; init; }
    public required string CgroupsPath { get; init; }
    public required DateTimeOffset Created { get; init; }
    public required OciSpec Spec { get; init; }
}

/// <summary>A container's state as the runtime specification defines it. runc adds the last three members.</summary>
internal sealed record ContainerState
{
    public required string OciVersion { get; init; }
    public required string Id { get; init; }
    public int Pid { get; init; }
    public required OciStatus Status { get; init; }
    public required string Bundle { get; init; }
    public ImmutableDictionary<string, string>? Annotations { get; init; }
    public string? Rootfs { get; init; }
    public DateTimeOffset? Created { get; init; }
    public string? Owner { get; init; }

    internal static ContainerState From(SavedContainer saved, OciStatus status) => new()
    {
        OciVersion = saved.Spec.OciVersion,
        Id = saved.Id,
        Pid = status == OciStatus.Stopped ? 0 : saved.Pid,
        Status = status,
        Bundle = saved.Bundle,
        Annotations = saved.Spec.Annotations.IsEmpty ? null : saved.Spec.Annotations,
        Rootfs = saved.Root,
        Created = saved.Created,
        Owner = "root",
    };
}

/// <summary>The status of a container in the OCI runtime specification, and runc's <c>paused</c>.</summary>
[JsonNames]
internal enum OciStatus
{
    [JsonStringEnumMemberName("creating")] Creating,
    [JsonStringEnumMemberName("created")] Created,
    [JsonStringEnumMemberName("running")] Running,
    [JsonStringEnumMemberName("paused")] Paused,
    [JsonStringEnumMemberName("stopped")] Stopped,
}

/// <summary>Spells a container's status in lower case, as the OCI runtime state has it.</summary>
internal static class ContainerStatusNames
{
    internal static string ToWireName(this OciStatus status) => status.ToString().ToLowerInvariant();
}

[JsonTypes(typeof(SavedContainer), typeof(ContainerState), Options = JsonOptions.CamelCase | JsonOptions.OmitNull | JsonOptions.Indent)]
internal static partial class SavedJson;

/// <summary>JSON on a single line, for tools that read the output by lines.</summary>
[JsonTypes(typeof(IReadOnlyList<ContainerState>), typeof(IReadOnlyList<int>), Options = JsonOptions.CamelCase | JsonOptions.OmitNull)]
internal static partial class LineJson;
