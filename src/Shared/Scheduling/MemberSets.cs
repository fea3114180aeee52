using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Shared.Scheduling;

/// <summary>Tells a set of members, whose slots depend on each other, from a service whose tasks are interchangeable.</summary>
public static class MemberSets
{
    /// <summary>Each step of a set reads all its slots. A larger service has no quorum that a few slots could break.</summary>
    public const int MaxMembers = 100;

    /// <summary>Its slots have a hostname, storage or addresses of their own, or it has a readiness check.</summary>
    public static bool Includes(ServiceSpec spec) => !spec.Mode.IsJob && spec.TaskTemplate.ContainerSpec is { } container
        && (container.Orch?.Readiness is not null || KeptAddresses.AreStable(spec) || AreNamedBySlot(spec));

    /// <summary>
    /// The number of its slot is in each member's hostname or storage. An anonymous volume has it without saying anything.
    /// </summary>
    public static bool AreNamedBySlot(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec is { } container
        && (HasSlot(container.Hostname) || container.Mounts.Any(static m => HasSlot(m.Source) && !PathMounts.IsAnonymous(m)));

    /// <summary>The number of members that a clustered program needs; null for other services, and below three members.</summary>
    public static int? FindMajority(ServiceSpec spec, int members) =>
        members >= 3 && !spec.Mode.IsJob && (AreNamedBySlot(spec) || KeptAddresses.AreStable(spec)) ? (members / 2) + 1 : null;

    private static bool HasSlot(string? template) => template?.Contains(".Task.Slot", StringComparison.Ordinal) == true;
}
